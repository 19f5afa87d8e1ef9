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
            exp_annotations: { summary: "Unreachable agents: 4. See 'mesos agents'." }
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

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="service_short"}', values: 0+0x9 2+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosServiceShort, eval_time: 14m, exp_alerts: [] }
      - alertname: MesosServiceShort
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Services that lack copies: 2. See 'mesos status'." }
      - { alertname: MesosServiceShort, eval_time: 50m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="crash_loop"}', values: 0+0x9 2+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosCrashLoop, eval_time: 14m, exp_alerts: [] }
      - alertname: MesosCrashLoop
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Services that keep crashing: 2. See 'mesos status'." }
      - { alertname: MesosCrashLoop, eval_time: 50m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="update_failing"}', values: 0+0x9 2+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosUpdateFailing, eval_time: 14m, exp_alerts: [] }
      - alertname: MesosUpdateFailing
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Failing updates: 2. See 'mesos status'." }
      - { alertname: MesosUpdateFailing, eval_time: 50m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="job_failed"}', values: 0+0x9 2+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosJobFailed, eval_time: 10m, exp_alerts: [] }
      - alertname: MesosJobFailed
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Jobs that have failed or cannot start: 2. See 'mesos status'." }
      - { alertname: MesosJobFailed, eval_time: 50m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="backup_failing"}', values: 0+0x9 1+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosBackupFailing, eval_time: 10m, exp_alerts: [] }
      - alertname: MesosBackupFailing
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Services whose backup has failed or is overdue: 1. See 'mesos status'." }
      - { alertname: MesosBackupFailing, eval_time: 50m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="address_failing"}', values: 0+0x9 2+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosAddressFailing, eval_time: 14m, exp_alerts: [] }
      - alertname: MesosAddressFailing
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Published addresses in trouble: 2. See 'mesos status'." }
      - { alertname: MesosAddressFailing, eval_time: 50m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="drain_blocked"}', values: 0+0x9 2+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosDrainBlocked, eval_time: 24m, exp_alerts: [] }
      - alertname: MesosDrainBlocked
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Blocked drains: 2. See 'mesos status'." }
      - { alertname: MesosDrainBlocked, eval_time: 50m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="machine_lost"}', values: 0+0x9 2+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosMachineLost, eval_time: 14m, exp_alerts: [] }
      - alertname: MesosMachineLost
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Lost agents: 2. See 'mesos status'." }
      - { alertname: MesosMachineLost, eval_time: 50m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="log_degraded"}', values: 0+0x9 2+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosLogDegraded, eval_time: 14m, exp_alerts: [] }
      - alertname: MesosLogDegraded
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Problems of the replicated log: 2. See 'mesos status'." }
      - { alertname: MesosLogDegraded, eval_time: 50m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="offers_hoarded"}', values: 0+0x9 2+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosOffersHoarded, eval_time: 19m, exp_alerts: [] }
      - alertname: MesosOffersHoarded
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Frameworks that hoard offers: 2. See 'mesos status'." }
      - { alertname: MesosOffersHoarded, eval_time: 50m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'problems_open{kind="unknown"}', values: 0+0x9 2+0x29 0+0x10 }
    alert_rule_test:
      - { alertname: MesosStateUnknown, eval_time: 14m, exp_alerts: [] }
      - alertname: MesosStateUnknown
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Problems of the masters: 2. See 'mesos status'." }
      - { alertname: MesosStateUnknown, eval_time: 50m, exp_alerts: [] }
