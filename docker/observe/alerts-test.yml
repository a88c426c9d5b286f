rule_files: [alerts.yml]
evaluation_interval: 5s

tests:
  - name: a quick failover raises only the informational alert
    interval: 5s
    input_series:
      - {series: 'regent_client_access{cluster="shop", member="pg-1"}', values: "1x11 0x60"}
      - {series: 'regent_client_access{cluster="shop", member="pg-2"}', values: "0x12 1x59"}
      - {series: 'regent_promotions_total{cluster="shop", member="pg-2", kind="failover", cause="unreachable"}', values: "0x12 1x59"}
    alert_rule_test:
      - {eval_time: 70s, alertname: RegentNoPrimary}
      - eval_time: 90s
        alertname: RegentFailover
        exp_alerts:
          - exp_labels: {cluster: shop, severity: info, member: pg-2, cause: unreachable}
            exp_annotations:
              summary: "shop: pg-2 took over (unreachable)."
              description: Run regent history for the cause and the duration of each stage.

  - name: a failover that manual mode has withheld
    interval: 5s
    input_series:
      - {series: 'regent_failovers_withheld_total{cluster="shop", member="pg-2"}', values: "0x12 1x59"}
    alert_rule_test:
      - {eval_time: 30s, alertname: RegentWouldHaveFailedOver}
      - eval_time: 90s
        alertname: RegentWouldHaveFailedOver
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, member: pg-2, code: FAILOVER_AWAITS_COMMAND}
            exp_annotations:
              summary: "shop: pg-2 would have taken over, but failover is manual."
              description: Run regent history for the time and the cause. If there is still no primary, run regent failover.

  - name: no primary
    interval: 5s
    input_series:
      - {series: 'regent_client_access{cluster="shop", member="pg-1"}', values: "0x20"}
      - {series: 'regent_client_access{cluster="shop", member="pg-2"}', values: "0x20"}
    alert_rule_test:
      - eval_time: 30s
        alertname: RegentNoPrimary
        exp_alerts:
          - exp_labels: {cluster: shop, severity: critical, code: NO_PRIMARY}
            exp_annotations:
              summary: "shop: No member accepts writes."
              description: Run regent status for the cause, and regent explain NO_PRIMARY for details.

  - name: a member is down, and no standby is in sync
    interval: 5s
    input_series:
      - {series: 'up{job="regent", cluster="shop", member="pg-2"}', values: "0x60"}
      - {series: 'regent_client_access{cluster="shop", member="pg-1"}', values: "1x60"}
      - {series: 'regent_in_sync_standbys{cluster="shop", member="pg-1"}', values: "0x60"}
      - {series: 'regent_client_access{cluster="shop", member="pg-2"}', values: "0x60"}
      - {series: 'regent_in_sync_standbys{cluster="shop", member="pg-2"}', values: "1x60"}
    alert_rule_test:
      - eval_time: 90s
        alertname: RegentMemberDown
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: MEMBER_UNREACHABLE, job: regent, member: pg-2}
            exp_annotations:
              summary: "shop: pg-2 does not answer."
              description: Failover may be impossible. Run regent explain MEMBER_UNREACHABLE.
      - eval_time: 3m
        alertname: RegentNoStandbyInSync
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: NO_SYNC_STANDBY, member: pg-1}
            exp_annotations:
              summary: "shop: No standby is in sync."
              description: Commits exist only on the primary, and no standby can take over. Run regent explain NO_SYNC_STANDBY.

  - name: a forgotten slot
    interval: 1m
    input_series:
      - {series: 'regent_replication_slot_active{cluster="shop", member="pg-1", slot="old"}', values: "0x20"}
      - {series: 'regent_replication_slot_retained_bytes{cluster="shop", member="pg-1", slot="old"}', values: "2e9x20"}
    alert_rule_test:
      - eval_time: 15m
        alertname: RegentSlotKeepsWal
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: SLOT_RETAINS_WAL, member: pg-1, slot: old}
            exp_annotations:
              summary: "shop: The inactive slot old on pg-1 retains more than 1 GB of WAL."

  - name: a certificate in its last month
    interval: 1m
    input_series:
      - {series: 'regent_certificate_expiration_timestamp_seconds{cluster="shop", member="pg-1"}', values: "864060x2"}
      - {series: 'regent_certificate_expiration_timestamp_seconds{cluster="shop", member="pg-2"}', values: "8640000x2"}
    alert_rule_test:
      - eval_time: 1m
        alertname: RegentCertificateExpires
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: CERTIFICATE_EXPIRING, member: pg-1}
            exp_annotations:
              summary: "shop: The certificate of pg-1 expires in 10d 0h 0m 0s."

  - name: an overdue backup that two members report
    interval: 1m
    input_series:
      - {series: 'regent_problems{cluster="shop", member="pg-1", code="BACKUP_OVERDUE", tone="warning"}', values: "1x2"}
      - {series: 'regent_problems{cluster="shop", member="pg-2", code="BACKUP_OVERDUE", tone="warning"}', values: "1x2"}
    alert_rule_test:
      - eval_time: 1m
        alertname: RegentBackupOverdue
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: BACKUP_OVERDUE}
            exp_annotations:
              summary: "shop: There is no recent backup."

  - name: a repository without a restorable time and without a recent restore test
    interval: 1m
    input_series:
      - {series: 'regent_problems{cluster="shop", member="pg-1", code="BACKUP_NOT_VERIFIED", tone="warning"}', values: "1x1500"}
      - {series: 'regent_backup_gaps{cluster="shop", member="pg-1"}', values: "0x1500"}
    alert_rule_test:
      - eval_time: 1445m
        alertname: RegentRestoreNotVerified
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: BACKUP_NOT_VERIFIED}
            exp_annotations:
              summary: "shop: The last restore test failed, could not run or is overdue."
      - eval_time: 1445m
        alertname: RegentNothingRestorable
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: BACKUP_NOT_RESTORABLE, member: pg-1}
            exp_annotations:
              summary: "shop: No time can be restored from the backup repository, according to pg-1."

  - name: WAL that waits for the second repository raises an alert
    interval: 1m
    input_series:
      - {series: 'regent_backup_second_lag_seconds{cluster="shop", member="pg-1"}', values: "0+60x30"}
    alert_rule_test:
      - eval_time: 10m
        alertname: RegentSecondRepositoryBehind
      - eval_time: 20m
        alertname: RegentSecondRepositoryBehind
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: SECOND_REPOSITORY_BEHIND}
            exp_annotations:
              summary: "shop: The second backup repository lacks the WAL of the last 20m 0s."

  - name: a lasting problem raises an alert with its code
    interval: 1m
    input_series:
      - {series: 'regent_problems{cluster="shop", member="pg-1", instance="pg-1:7626", code="UNLOGGED_TABLES", tone="warning", affected="pg-2"}', values: "1x10"}
      - {series: 'regent_problems{cluster="shop", member="arbiter", instance="arbiter:7626", code="UNLOGGED_TABLES", tone="warning", affected="pg-2"}', values: "1x10"}
    alert_rule_test:
      - eval_time: 6m
        alertname: RegentFinding
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: UNLOGGED_TABLES, tone: warning, member: pg-2}
            exp_annotations:
              summary: "shop: Regent reports the problem UNLOGGED_TABLES on pg-2."
              description: Run regent status, and regent explain UNLOGGED_TABLES for details.

  - name: a forgotten slot holds back vacuum until a database approaches wraparound
    interval: 1m
    input_series:
      - {series: 'regent_xmin_horizon_age{cluster="shop", member="pg-1", kind="slot", holder="cdc"}', values: "1300000000x70"}
      - {series: 'regent_database_xid_age{cluster="shop", member="pg-1", database="app"}', values: "1300000000x70"}
    alert_rule_test:
      - eval_time: 61m
        alertname: RegentVacuumHeldBack
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: VACUUM_HELD_BACK, member: pg-1, kind: slot, holder: cdc}
            exp_annotations:
              summary: "shop: cdc (slot) holds back vacuum on pg-1."
      - eval_time: 1m
        alertname: RegentWraparoundApproaches
        exp_alerts:
          - exp_labels: {cluster: shop, severity: critical, code: WRAPAROUND_APPROACHING, database: app}
            exp_annotations:
              summary: "shop: The database app is over halfway to wraparound."

  - name: a healthy cluster with the same member names does not hide another's lost standby and complete outage
    interval: 5s
    input_series:
      - {series: 'up{job="regent", cluster="crm", member="pg-1"}', values: "1x60"}
      - {series: 'regent_client_access{job="regent", cluster="crm", member="pg-1"}', values: "1x60"}
      - {series: 'regent_in_sync_standbys{job="regent", cluster="crm", member="pg-1"}', values: "1x60"}
      - {series: 'up{job="regent", cluster="shop", member="pg-1"}', values: "1x36 0x23"}
      - {series: 'regent_client_access{job="regent", cluster="shop", member="pg-1"}', values: "1x36 stale"}
      - {series: 'regent_in_sync_standbys{job="regent", cluster="shop", member="pg-1"}', values: "0x36 stale"}
    alert_rule_test:
      - {eval_time: 150s, alertname: RegentNoPrimary}
      - eval_time: 150s
        alertname: RegentNoStandbyInSync
        exp_alerts:
          - exp_labels: {cluster: shop, member: pg-1, severity: warning, code: NO_SYNC_STANDBY}
            exp_annotations:
              summary: "shop: No standby is in sync."
              description: Commits exist only on the primary, and no standby can take over. Run regent explain NO_SYNC_STANDBY.
      - eval_time: 210s
        alertname: RegentNoPrimary
        exp_alerts:
          - exp_labels: {cluster: shop, severity: critical, code: NO_PRIMARY}
            exp_annotations:
              summary: "shop: No member accepts writes."
              description: Run regent status for the cause, and regent explain NO_PRIMARY for details.

  - name: a lagging standby and failing archiving
    interval: 1m
    input_series:
      - {series: 'regent_standby_lag_bytes{cluster="shop", member="pg-1", standby="pg-2"}', values: "209715200x30"}
      - {series: 'regent_archive_failures_total{cluster="shop", member="pg-1"}', values: "0+1x30"}
      - {series: 'regent_archive_segments_total{cluster="shop", member="pg-1"}', values: "7x30"}
      - {series: 'regent_archive_failures_total{cluster="crm", member="pg-1"}', values: "0+1x30"}
      - {series: 'regent_archive_segments_total{cluster="crm", member="pg-1"}', values: "0+1x30"}
    alert_rule_test:
      - eval_time: 3m
        alertname: RegentStandbyLags
        exp_alerts:
          - exp_labels: {cluster: shop, member: pg-1, standby: pg-2, severity: warning, code: REPLICATION_LAG}
            exp_annotations:
              summary: "shop: pg-2 lags by 200MiB."
      - eval_time: 15m
        alertname: RegentArchiveStalls
        exp_alerts:
          - exp_labels: {cluster: shop, member: pg-1, severity: warning, code: ARCHIVING_FAILED}
            exp_annotations:
              summary: "shop: pg-1 cannot archive its WAL."

  - name: a target without labels is named by its address
    interval: 1m
    input_series:
      - {series: 'up{job="regent", instance="10.0.7.1:7626"}', values: "0x10"}
    alert_rule_test:
      - eval_time: 6m
        alertname: RegentMemberDown
        exp_alerts:
          - exp_labels: {job: regent, instance: "10.0.7.1:7626", severity: warning, code: MEMBER_UNREACHABLE}
            exp_annotations:
              summary: "10.0.7.1:7626 does not answer."
              description: Failover may be impossible. Run regent explain MEMBER_UNREACHABLE.
      - eval_time: 6m
        alertname: RegentLabelsMissing
        exp_alerts:
          - exp_labels: {job: regent, instance: "10.0.7.1:7626", severity: warning}
            exp_annotations:
              summary: The target 10.0.7.1:7626 lacks the label cluster or member.
              description: Without the label cluster, a healthy cluster hides the outage of another. Add both labels to the target.

  - name: a slow failover
    interval: 1m
    input_series:
      - {series: 'regent_failover_estimate_seconds{cluster="shop", member="pg-1"}', values: "90x10"}
      - {series: 'regent_failover_estimate_seconds{cluster="wiki", member="pg-1"}', values: "1.1x10"}
    alert_rule_test:
      - eval_time: 4m
        alertname: RegentFailoverSlow
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning, code: FAILOVER_SLOW}
            exp_annotations:
              summary: "shop: A failover would take more than 30 s, or is not possible."
              description: Run regent status, whose line "If it fails" names the cause.
