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
          summary: "Unreachable agents: {{ $value }}. See 'mesos slaves'."

      - alert: MesosCertificateExpires
        expr: tls_certificate_remaining_seconds < 14 * 86400 or tls_ca_remaining_seconds < 90 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The certificate or the CA of {{ $labels.instance }} expires soon. See 'mesos doctor'."
