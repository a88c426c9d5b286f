# Every target needs the labels cluster and member. Each rule must keep the label cluster, and name it in its summary.
groups:
  - name: regent
    rules:
      - alert: RegentNoPrimary
        expr: >
          group by (cluster) (up{job="regent"} or regent_client_access) unless on (cluster) regent_client_access == 1
          or absent(up{job="regent"} or regent_client_access)
        for: 15s
        labels: {severity: critical, code: NO_PRIMARY}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}No member accepts writes."
          description: "Run regent status for the cause, and regent explain NO_PRIMARY for details."

      # Every member reports all problems. The alert names the affected members instead of the reporting one.
      - alert: RegentFinding
        expr: >
          max without (affected) (
            label_replace(max by (cluster, affected, code, tone) (regent_problems), "member", "$1", "affected", "(.*)")
          ) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}Regent reports the problem {{ $labels.code }}{{ with $labels.member }} on {{ . }}{{ end }}."
          description: "Run regent status, and regent explain {{ $labels.code }} for details."

      - alert: RegentMemberDown
        expr: up{job="regent"} == 0
        for: 1m
        labels: {severity: warning, code: MEMBER_UNREACHABLE}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}{{ or $labels.member $labels.instance }} does not answer."
          description: Failover may be impossible. Run regent explain MEMBER_UNREACHABLE.

      - alert: RegentNoStandbyInSync
        expr: max by (cluster, member) (regent_in_sync_standbys and regent_client_access == 1) < 1
        for: 2m
        labels: {severity: warning, code: NO_SYNC_STANDBY}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}No standby is in sync."
          description: Commits exist only on the primary, and no standby can take over. Run regent explain NO_SYNC_STANDBY.

      - alert: RegentFailoverSlow
        expr: min by (cluster) (regent_failover_estimate_seconds) > 30
        for: 3m
        labels: {severity: warning, code: FAILOVER_SLOW}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}A failover would take more than 30 s, or is not possible."
          description: Run regent status, whose line "If it fails" names the cause.

      - alert: RegentStandbyLags
        expr: regent_standby_lag_bytes > 100e6
        for: 2m
        labels: {severity: warning, code: REPLICATION_LAG}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.standby }} lags by {{ $value | humanize1024 }}B."

      - alert: RegentFailover
        expr: sum by (cluster, member, instance, cause) (increase(regent_promotions_total{kind="failover"}[10m])) > 0
        labels: {severity: info}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}{{ or $labels.member $labels.instance }} took over ({{ $labels.cause }})."
          description: "Run regent history for the cause and the duration of each stage."

      - alert: RegentWouldHaveFailedOver
        expr: increase(regent_failovers_withheld_total[10m]) > 0
        labels: {severity: warning, code: FAILOVER_AWAITS_COMMAND}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}{{ or $labels.member $labels.instance }} would have taken over, but failover is manual."
          description: "Run regent history for the time and the cause. If there is still no primary, run regent failover."

      - alert: RegentSlotKeepsWal
        expr: regent_replication_slot_active == 0 and regent_replication_slot_retained_bytes > 1e9
        for: 10m
        labels: {severity: warning, code: SLOT_RETAINS_WAL}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}The inactive slot {{ $labels.slot }} on {{ or $labels.member $labels.instance }} retains more than 1 GB of WAL."

      - alert: RegentArchiveStalls
        expr: increase(regent_archive_failures_total[10m]) > 0 and increase(regent_archive_segments_total[10m]) == 0
        for: 10m
        labels: {severity: warning, code: ARCHIVING_FAILED}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}{{ or $labels.member $labels.instance }} cannot archive its WAL."

      # Regent derives the limits of the next two rules from the backup schedule.
      - alert: RegentBackupOverdue
        expr: max by (cluster) (regent_problems{code="BACKUP_OVERDUE"}) > 0
        labels: {severity: warning, code: BACKUP_OVERDUE}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}There is no recent backup."

      - alert: RegentRestoreNotVerified
        expr: max by (cluster, code) (regent_problems{code=~"BACKUP_NOT_VERIFIED|BACKUP_VERIFICATION_FAILED"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}The last restore test failed, could not run or is overdue."

      - alert: RegentNothingRestorable
        expr: regent_backup_gaps unless regent_backup_restorable_from_timestamp_seconds
        for: 1d
        labels: {severity: warning, code: BACKUP_NOT_RESTORABLE}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}No time can be restored from the backup repository, according to {{ or $labels.member $labels.instance }}."

      - alert: RegentSecondRepositoryBehind
        expr: max by (cluster) (regent_backup_second_lag_seconds) > 900
        labels: {severity: warning, code: SECOND_REPOSITORY_BEHIND}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}The second backup repository lacks the WAL of the last {{ $value | humanizeDuration }}."

      - alert: RegentCertificateExpires
        expr: regent_certificate_expiration_timestamp_seconds - time() < 30 * 86400
        labels: {severity: warning, code: CERTIFICATE_EXPIRING}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}The certificate of {{ or $labels.member $labels.instance }} expires in {{ $value | humanizeDuration }}."

      - alert: RegentVacuumHeldBack
        expr: regent_xmin_horizon_age > 1e6
        for: 1h
        labels: {severity: warning, code: VACUUM_HELD_BACK}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.holder }} ({{ $labels.kind }}) holds back vacuum on {{ or $labels.member $labels.instance }}."

      - alert: RegentWraparoundApproaches
        expr: max by (cluster, database) (regent_database_xid_age > 1.2e9 or regent_database_multixact_age > 1.2e9)
        labels: {severity: critical, code: WRAPAROUND_APPROACHING}
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}The database {{ $labels.database }} is over halfway to wraparound."

      - alert: RegentLabelsMissing
        expr: up{job="regent", cluster=""} or up{job="regent", member=""}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The target {{ $labels.instance }} lacks the label cluster or member."
          description: Without the label cluster, a healthy cluster hides the outage of another. Add both labels to the target.
