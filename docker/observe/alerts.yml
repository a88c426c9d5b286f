groups:
  - name: regent
    rules:
      - alert: RegentNoPrimary
        expr: sum(regent_client_access) < 1 or absent(regent_client_access)
        for: 15s
        labels: {severity: critical, code: NO_PRIMARY}
        annotations:
          summary: No member accepts writes.
          description: "Run regent status for the cause, and regent explain NO_PRIMARY for details."

      - alert: RegentFinding
        expr: max by (code, tone) (regent_problems) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Regent reports the problem {{ $labels.code }}."
          description: "Run regent status, and regent explain {{ $labels.code }} for details."

      - alert: RegentMemberDown
        expr: up{job="regent"} == 0
        for: 1m
        labels: {severity: warning, code: MEMBER_UNREACHABLE}
        annotations:
          summary: "{{ $labels.member }} does not answer."
          description: Failover may be impossible. Run regent explain MEMBER_UNREACHABLE.

      - alert: RegentNoStandbyInSync
        expr: max(regent_in_sync_standbys and on(member) regent_client_access == 1) < 1
        for: 2m
        labels: {severity: warning, code: NO_SYNC_STANDBY}
        annotations:
          summary: No standby is in sync.
          description: Commits exist only on the primary, and no standby can take over. Run regent explain NO_SYNC_STANDBY.

      - alert: RegentStandbyLags
        expr: regent_standby_lag_bytes > 100e6
        for: 2m
        labels: {severity: warning, code: REPLICATION_LAG}
        annotations:
          summary: "{{ $labels.standby }} lags by {{ $value | humanize1024 }}B."

      - alert: RegentFailover
        expr: sum by (member, cause) (increase(regent_promotions_total{kind="failover"}[10m])) > 0
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.member }} took over ({{ $labels.cause }})."
          description: "Run regent history for the cause and the duration of each stage."

      - alert: RegentWouldHaveFailedOver
        expr: increase(regent_failovers_withheld_total[10m]) > 0
        labels: {severity: warning, code: FAILOVER_AWAITS_COMMAND}
        annotations:
          summary: "{{ $labels.member }} would have taken over, but failover is manual."
          description: "Run regent history for the time and the cause. If there is still no primary, run regent failover."

      - alert: RegentSlotKeepsWal
        expr: regent_replication_slot_active == 0 and regent_replication_slot_retained_bytes > 1e9
        for: 10m
        labels: {severity: warning, code: SLOT_RETAINS_WAL}
        annotations:
          summary: "The inactive slot {{ $labels.slot }} on {{ $labels.member }} retains more than 1 GB of WAL."

      - alert: RegentArchiveStalls
        expr: increase(regent_archive_failures_total[10m]) > 0 and increase(regent_archive_segments_total[10m]) == 0
        for: 10m
        labels: {severity: warning, code: ARCHIVING_FAILED}
        annotations:
          summary: "{{ $labels.member }} cannot archive its WAL."

      # Regent derives the limits of the next two rules from the backup schedule.
      - alert: RegentBackupOverdue
        expr: max without (instance, member, tone) (regent_problems{code="BACKUP_OVERDUE"}) > 0
        labels: {severity: warning, code: BACKUP_OVERDUE}
        annotations:
          summary: There is no recent backup.

      - alert: RegentRestoreNotVerified
        expr: max without (instance, member, tone) (regent_problems{code=~"BACKUP_NOT_VERIFIED|BACKUP_VERIFICATION_FAILED"}) > 0
        labels: {severity: warning}
        annotations:
          summary: The last restore test failed, could not run or is overdue.

      - alert: RegentNothingRestorable
        expr: regent_backup_gaps unless regent_backup_restorable_from_timestamp_seconds
        for: 1d
        labels: {severity: warning, code: BACKUP_NOT_RESTORABLE}
        annotations:
          summary: "No time can be restored from the backup repository, according to {{ $labels.member }}."

      - alert: RegentCertificateExpires
        expr: regent_certificate_expiration_timestamp_seconds - time() < 30 * 86400
        labels: {severity: warning, code: CERTIFICATE_EXPIRING}
        annotations:
          summary: "The certificate of {{ $labels.member }} expires in {{ $value | humanizeDuration }}."
      - alert: RegentVacuumHeldBack
        expr: regent_xmin_horizon_age > 1e6
        for: 1h
        labels: {severity: warning, code: VACUUM_HELD_BACK}
        annotations:
          summary: "{{ $labels.holder }} ({{ $labels.kind }}) holds back vacuum on {{ $labels.member }}."
      - alert: RegentWraparoundApproaches
        expr: max by (database) (regent_database_xid_age > 1e9 or regent_database_multixact_age > 1e9)
        labels: {severity: critical, code: WRAPAROUND_APPROACHING}
        annotations:
          summary: "The database {{ $labels.database }} is over halfway to wraparound."
