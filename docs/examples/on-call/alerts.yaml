# Prometheus alerts for a collector, a relay or the monitor. List this file under rule_files, and
# add a job with a token that has the scope metrics:
#
#   scrape_configs:
#     - job_name: aepkit
#       scheme: https # http if the server has no TLS
#       authorization: { credentials_file: /etc/prometheus/aep-token }
#       static_configs: [{ targets: ['aep.example:8787'] }]
groups:
  - name: aepkit
    rules:
      - alert: NotAcceptingEvents # /readyz says why
        expr: up{job="aepkit"} == 0 or aep_ready == 0
        for: 1m
      - alert: DiskFillingUp
        expr: aep_disk_free_bytes < 1e9
      - alert: BadTokenOrTlsFile # fix it before the next restart
        expr: aep_reload_failed == 1
        for: 1m
      - alert: EventsRejected # invalid, or for another sender's session
        expr: rate(aep_rejected_requests_total{status=~"400|409"}[5m]) > 0
      - alert: TokenRefused # missing, unknown or expired
        expr: rate(aep_rejected_requests_total{status="401"}[5m]) > 0
      - alert: TokenThrottled # the label token says whose --rate to raise
        expr: rate(aep_token_refusals_total{status="429"}[5m]) > 0
        for: 10m
      - alert: ConsumerBehind # or it has stopped
        expr: aep_consumer_lag_seconds > 300
      - alert: ConsumerMissedEvents # they were deleted before it got them
        expr: aep_consumer_gap == 1 or rate(aep_replay_misses_total[5m]) > 0
