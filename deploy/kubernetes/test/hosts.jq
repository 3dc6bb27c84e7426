# Turns a list of Services and $pods into a hosts file, by the rules of a cluster's DNS.
# The name of a Service resolves to its pods, because there is no proxy for its own address.
.items[] as $service
| "\($service.metadata.name).\($service.metadata.namespace).svc" as $domain
| $pods[0].items[]
| select(.metadata.labels as $labels | $service.spec.selector | to_entries | all($labels[.key] == .value))
| select(.status.podIP and ($service.spec.publishNotReadyAddresses or any(.status.conditions[]; .type == "Ready" and .status == "True")))
| "\(.status.podIP) \($domain)",
  (select(.spec.subdomain == $service.metadata.name) | "\(.status.podIP) \(.spec.hostname).\($domain)")
