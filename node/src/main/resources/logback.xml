<!-- One line per event on standard output: time, level, member, logger, message. REGENT_LOG_LEVEL is DEBUG, INFO, WARN or ERROR. -->
<!-- A shared arbiter logs the cluster's name instead of the member's. -->
<configuration>
  <conversionRule conversionWord="plain" class="dev.regent.node.runtime.PlainLog"/>
  <conversionRule conversionWord="failure" class="dev.regent.node.runtime.FailureLog"/>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSXXX"} %-5level %X{cluster:-${regent.member:--}} %logger{0}: %plain(%msg%failure{6}){}%nopex%n</pattern>
    </encoder>
  </appender>

  <!-- Logging never blocks on standard output; see LogQueue. -->
  <appender name="queue" class="ch.qos.logback.classic.AsyncAppender">
    <filter class="dev.regent.node.runtime.RepeatedWarnings"/>
    <filter class="dev.regent.node.runtime.ClusterLog$Mark"/>
    <neverBlock>true</neverBlock>
    <discardingThreshold>0</discardingThreshold>
    <queueSize>1000</queueSize>
    <appender-ref ref="stdout"/>
  </appender>

  <!-- The last lines stay in memory for a report of the doctor. -->
  <appender name="recent-node" class="dev.regent.node.runtime.RecentLog">
    <filter class="dev.regent.node.runtime.RepeatedWarnings"/>
    <layout>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSXXX"} %-5level %logger{0}: %plain(%msg%failure{6}){}%nopex</pattern>
    </layout>
  </appender>
  <appender name="recent-server" class="dev.regent.node.runtime.RecentLog"/>

  <!-- Libraries log only warnings and errors. -->
  <root level="WARN">
    <appender-ref ref="queue"/>
    <appender-ref ref="recent-node"/>
  </root>
  <!-- Pekko would log every failed connection to a member that is down. Regent reports the outage once. -->
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <!-- Pekko warns about remoting without a cluster, which the control system uses on purpose. -->
  <logger name="org.apache.pekko.remote.RemoteActorRefProvider" level="ERROR"/>
  <!-- Gossip raises suspicions often. The coordinator logs those that have consequences. -->
  <logger name="org.apache.pekko.remote.PhiAccrualFailureDetector" level="ERROR"/>
  <logger name="org.apache.pekko.cluster.ClusterHeartbeat" level="ERROR"/>
  <logger name="org.apache.pekko.cluster.ClusterHeartbeatSender" level="ERROR"/>
  <!-- Pekko warns about outdated compression tables whenever a member has restarted. -->
  <logger name="org.apache.pekko.remote.artery.compress" level="ERROR"/>
  <logger name="dev.regent" level="${REGENT_LOG_LEVEL:-INFO}"/>
  <logger name="postgresql" level="${REGENT_LOG_LEVEL:-INFO}"/>

  <!-- PostgreSQL's own log keeps its format and has its own destination. PostgreSQL's settings decide what it contains. -->
  <appender name="server" class="dev.regent.node.runtime.ServerLogAppender"/>
  <logger name="postgresql.server" level="INFO" additivity="false">
    <appender-ref ref="server"/>
    <appender-ref ref="recent-server"/>
  </logger>
</configuration>
