# Evaluates samples.csv and activities.csv of bench/soak.sh. The first third of the samples is the warm-up. A figure has
# levelled off if the last third exceeds the second by no more than its allowance.
BEGIN {
  allowance["live_heap_mib"] = 2
  allowance["resident_mib"] = 16
  allowance["threads"] = 2
  allowance["descriptors"] = 4
  allowance["children"] = 0
  allowance["children_resident_mib"] = 8
  allowance["disk_mib"] = 50 # The large values of one round.
  SAMPLES_MIN = 18
}

NR == 1 { columns = split($0, figure) }
FNR == 1 { next }
NR == FNR {
  samples[$3]++
  for (column = 4; column <= NF; column++) value[$3, column, samples[$3]] = $column + 0
  next
}
{
  if (!attempts[$3]++) activity[++activities] = $3
  if ($4 == "failed") failures[$3]++
}

# The median of a third. Disk use rises and falls with each snapshot, so its peak counts instead.
function level(node, column, third,    sorted, count, i, j) {
  for (i = int(samples[node] * (third - 1) / 3) + 1; !count || i <= samples[node] * third / 3; i++) {
    for (j = ++count; j > 1 && sorted[j - 1] > value[node, column, i]; j--) sorted[j] = sorted[j - 1]
    sorted[j] = value[node, column, i]
  }
  return sorted[figure[column] == "disk_mib" ? count : int(count / 2) + 1]
}

function print_figure(node, column,    name, second, last, result) {
  name = figure[column]
  second = level(node, column, 2)
  last = level(node, column, 3)
  result = samples[node] < SAMPLES_MIN ? "too early" : last - second > allowance[name] ? "GROWS" : "level"
  results[result]++
  printf "| %s | %d | %.1f | %.1f | %.1f | %d | %s |\n", name, node, level(node, column, 1), second, last, allowance[name], result
}

function print_activity(name,    result) {
  # An unplanned election may fail the requests in flight.
  result = failures[name] > 1 + attempts[name] * 0.05 ? "FAILS" : "ok"
  results[result]++
  printf "| %s | %d | %d | %s |\n", name, attempts[name] - failures[name], failures[name], result
}

END {
  print "| Figure | Node | First third | Second third | Last third | Allowed growth | Result |\n|---|---:|---:|---:|---:|---:|---|"
  for (column = 4; column <= columns; column++) for (node = 0; node < 3; node++) print_figure(node, column)
  print "\n| Activity | Successes | Failures | Result |\n|---|---:|---:|---|"
  for (i = 1; i <= activities; i++) print_activity(activity[i])
  if (results["GROWS"] || results["FAILS"]) {
    print "\nFAILED: see the rows with GROWS or FAILS."
    exit 1
  }
  if (results["too early"]) {
    print "\nIt takes " SAMPLES_MIN " rounds to show whether the figures level off."
    exit 2
  }
  print "\nPassed: all figures have levelled off."
}
