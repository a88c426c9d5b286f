package dev.regent.docker.operations;

import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static dev.regent.docker.Member.PG_SLAVE_NEW;
import static dev.regent.docker.operations.Deployment.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/** A plain PostgreSQL server that subscribes to the ledger through a failover slot. */
record Subscriber(Deployment deployment) {
  static final String PUBLICATION =
      """
      create role cdc login replication password 'cdc';
      grant select on ledger to cdc;
      create publication ledger for table ledger""";

  private static final String SUBSCRIBE =
      """
      create subscription cdc connection 'host=%s,%s,%s dbname=app user=cdc password=cdc
        target_session_attrs=read-write keepalives_idle=2 keepalives_interval=1 keepalives_count=3
        tcp_user_timeout=3000' publication ledger with (failover = true)"""
          .formatted(PG_MASTER.address(), PG_SLAVE.address(), PG_SLAVE_NEW.address());

  /** Discards the subscriber's rows and position, and subscribes with a new slot. */
  void resynchronize() {
    if (!sql("select subname from pg_subscription").isEmpty()) {
      sql(
          "alter subscription cdc disable",
          "alter subscription cdc set (slot_name = none)",
          "drop subscription cdc");
    }
    eventually(
        () ->
            deployment.sql(
                deployment.primary(),
                "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = 'cdc'"));
    sql("drop table if exists ledger", "create table ledger (id int)", SUBSCRIBE);
    eventually(() -> assertThat(sql("select srsubstate from pg_subscription_rel")).isEqualTo("r"));
  }

  /** Follows a command that has announced the loss of all slots. */
  void resynchronizeAfterRollback(Operator operator) {
    assertThat(deployment.sql(deployment.primary(), "select slot_name from pg_replication_slots"))
        .as("a slot that survives a rollback would skip changes")
        .doesNotContain("cdc");
    operator.allow(Remedy.SLOT_LOST);
    resynchronize();
  }

  String sql(String... statements) {
    return exec(Deployment.psql("postgres", statements));
  }

  String exec(String... program) {
    return deployment.shell("subscriber").run(program).orFail().output().strip();
  }
}
