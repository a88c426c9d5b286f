<!-- One line per event on standard output: time, level, member, where, what. REGENT_LOG_LEVEL: DEBUG, INFO, WARN, ERROR. -->
<!-- An arbiter of many clusters names the cluster in place of the member. -->
<configuration>
  <conversionRule conversionWord="plain" class="dev.regent.node.runtime.PlainLog"/>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSXXX"} %-5level %X{cluster:-${regent.member:--}} %logger{0}: %plain(%msg%n%rEx{6}){}%nopex%n</pattern>
    </encoder>
  </appender>

  <!-- Nobody waits for standard output: see LogQueue. -->
  <appender name="queue" class="ch.qos.logback.classic.AsyncAppender">
    <filter class="dev.regent.node.runtime.ClusterLog$Mark"/>
    <neverBlock>true</neverBlock>
    <discardingThreshold>0</discardingThreshold>
    <queueSize>1000</queueSize>
    <appender-ref ref="stdout"/>
  </appender>

  <!-- Libraries speak up when something is wrong. -->
  <root level="WARN">
    <appender-ref ref="queue"/>
  </root>
  <!-- A member that is away would fill pages; Regent says it once. -->
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <!-- That remoting is in use outside a ring is meant. -->
  <logger name="org.apache.pekko.remote.RemoteActorRefProvider" level="ERROR"/>
  <!-- Gossip suspects all the time; what comes of it is said by the coordinator. -->
  <logger name="org.apache.pekko.remote.PhiAccrualFailureDetector" level="ERROR"/>
  <logger name="org.apache.pekko.cluster.ClusterHeartbeat" level="ERROR"/>
  <logger name="org.apache.pekko.cluster.ClusterHeartbeatSender" level="ERROR"/>
  <!-- A peer that has restarted, seen by the one that has not. -->
  <logger name="org.apache.pekko.remote.artery.compress" level="ERROR"/>
  <logger name="dev.regent" level="${REGENT_LOG_LEVEL:-INFO}"/>
  <!-- What PostgreSQL logs itself is for DEBUG. -->
  <logger name="postgresql" level="${REGENT_LOG_LEVEL:-INFO}"/>
</configuration>
