# Each series has a value a minute. The trouble begins at minute 100 and is over at minute 200.
rule_files: [alerts.yml]

tests:
  - interval: 1m
    input_series:
      - { series: 'machines_in_state{state="failed"}', values: 0+0x99 2+0x99 0 }
      - { series: 'machines_in_state{state="drained"}', values: 3+0x99 3+0x99 3 }
    alert_rule_test:
      - { alertname: MesosMachineFailed, eval_time: 100m, exp_alerts: [] }
      - alertname: MesosMachineFailed
        eval_time: 101m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Machines that need a person: 2. See 'mesos machines'." }
      - { alertname: MesosMachineFailed, eval_time: 200m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'machines_sick', values: 0+0x99 1+0x99 0 }
    alert_rule_test:
      - { alertname: MesosMachineSick, eval_time: 159m, exp_alerts: [] }
      - alertname: MesosMachineSick
        eval_time: 160m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Machines have been sick for an hour. See 'mesos machines'." }
      - { alertname: MesosMachineSick, eval_time: 200m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'machines_repair_stopped', values: 1+0x99 1+0x99 1 }
      - { series: 'machines_sick', values: 0+0x99 9+0x99 0 }
    alert_rule_test:
      - { alertname: MesosRepairStopped, eval_time: 109m, exp_alerts: [] }
      - alertname: MesosRepairStopped
        eval_time: 110m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Machines are sick, and repair holds back. See 'mesos maintenance'." }
      - { alertname: MesosRepairStopped, eval_time: 200m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'machines_roll_failed', values: 0+0x99 1+0x99 0 }
    alert_rule_test:
      - { alertname: MesosRollFailed, eval_time: 100m, exp_alerts: [] }
      - alertname: MesosRollFailed
        eval_time: 101m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "A roll has stopped at a failure. See 'mesos maintenance progress'." }
      - { alertname: MesosRollFailed, eval_time: 200m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'machines_oldest_drain_seconds', values: 1800+0x99 1801+0x99 1800 }
    alert_rule_test:
      - { alertname: MesosDrainSlow, eval_time: 100m, exp_alerts: [] }
      - alertname: MesosDrainSlow
        eval_time: 101m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "A drain has taken over 30 minutes. 'mesos machines' shows what it waits for." }
      - { alertname: MesosDrainSlow, eval_time: 200m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'machines_out{instance="leader"}', values: 2+0x99 3+0x99 2 }
      - { series: 'machines_out_limit{instance="leader"}', values: 2+0x99 2+0x99 2 }
      - { series: 'machines_out_limit{instance="follower"}', values: 0+0x99 0+0x99 0 }
    alert_rule_test:
      - { alertname: MesosTooManyMachinesOut, eval_time: 109m, exp_alerts: [] }
      - alertname: MesosTooManyMachinesOut
        eval_time: 110m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "More machines are out than the budget allows. See 'mesos machines'." }
      - { alertname: MesosTooManyMachinesOut, eval_time: 200m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'master_slaves_unreachable', values: 0+0x99 4+0x99 0 }
    alert_rule_test:
      - { alertname: MesosAgentUnreachable, eval_time: 114m, exp_alerts: [] }
      - alertname: MesosAgentUnreachable
        eval_time: 115m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Unreachable agents: 4. See 'mesos slaves'." }
      - { alertname: MesosAgentUnreachable, eval_time: 200m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'tls_certificate_remaining_seconds{instance="a"}', values: 5000000+0x99 86400+0x99 5000000 }
    alert_rule_test:
      - { alertname: MesosCertificateExpires, eval_time: 114m, exp_alerts: [] }
      - alertname: MesosCertificateExpires
        eval_time: 115m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The certificate or the CA of a expires soon. See 'mesos doctor'." }
      - { alertname: MesosCertificateExpires, eval_time: 200m, exp_alerts: [] }
