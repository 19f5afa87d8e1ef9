# Alerts for maintenance, partitions and repair. Test them with: promtool test rules alerts.test.yml
groups:
  - name: mesos-machines
    rules:
      - alert: MesosMachineFailed
        expr: sum(machines_in_state{state="failed"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Machines that need a person: {{ $value }}. See 'mesos machines'."

      - alert: MesosMachineSick
        expr: sum(machines_sick) > 0
        for: 60m
        labels: { severity: warning }
        annotations:
          summary: "Machines have been sick for an hour. See 'mesos machines'."

      - alert: MesosRepairStopped
        expr: sum(machines_repair_stopped) > 0 and sum(machines_sick) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Machines are sick, and repair holds back. See 'mesos maintenance'."

      - alert: MesosRollFailed
        expr: sum(machines_roll_failed) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A roll has stopped at a failure. See 'mesos maintenance progress'."

      - alert: MesosDrainSlow
        expr: max(machines_oldest_drain_seconds) > 1800
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A drain has taken over 30 minutes. 'mesos machines' shows what it waits for."

      - alert: MesosTooManyMachinesOut
        expr: sum(machines_out) > sum(machines_out_limit)
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "More machines are out than the budget allows. See 'mesos machines'."

      - alert: MesosAgentUnreachable
        expr: sum(master_slaves_unreachable) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Unreachable agents: {{ $value }}. See 'mesos agents'."

      - alert: MesosCertificateExpires
        expr: tls_certificate_remaining_seconds < 14 * 86400 or tls_ca_remaining_seconds < 90 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The certificate or the CA of {{ $labels.instance }} expires soon. See 'mesos doctor'."

      - alert: MesosServiceShort
        expr: max(problems_open{kind="service_short"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Services that lack copies: {{ $value }}. See 'mesos status'."

      - alert: MesosCrashLoop
        expr: max(problems_open{kind="crash_loop"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Services that keep crashing: {{ $value }}. See 'mesos status'."

      - alert: MesosUpdateFailing
        expr: max(problems_open{kind="update_failing"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Failing updates: {{ $value }}. See 'mesos status'."

      - alert: MesosJobFailed
        expr: max(problems_open{kind="job_failed"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Jobs that have failed or cannot start: {{ $value }}. See 'mesos status'."

      - alert: MesosBackupFailing
        expr: max(problems_open{kind="backup_failing"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Services whose backup has failed or is overdue: {{ $value }}. See 'mesos status'."

      - alert: MesosAddressFailing
        expr: max(problems_open{kind="address_failing"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Published addresses in trouble: {{ $value }}. See 'mesos status'."

      - alert: MesosDrainBlocked
        expr: max(problems_open{kind="drain_blocked"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Blocked drains: {{ $value }}. See 'mesos status'."

      - alert: MesosMachineLost
        expr: max(problems_open{kind="machine_lost"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Lost agents: {{ $value }}. See 'mesos status'."

      - alert: MesosLogDegraded
        expr: max(problems_open{kind="log_degraded"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Problems of the replicated log: {{ $value }}. See 'mesos status'."

      - alert: MesosOffersHoarded
        expr: max(max_over_time(problems_open{kind="offers_hoarded"}[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Frameworks that hoard offers: {{ $value }}. See 'mesos status'."

      - alert: MesosStateUnknown
        expr: max(problems_open{kind="unknown"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Problems of the masters: {{ $value }}. See 'mesos status'."
