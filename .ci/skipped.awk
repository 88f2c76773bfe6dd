# Lists the skipped tests, grouped by reason. Load event.awk first.

# The reason is the last line that the test logged. Ignore the WORK= line, which testscript logs after the reason.
field("Action") == "output" && !/WORK=/ {
  line = field("Output")
  sub(/\\n$/, "", line)
  if (sub(/^ +[^ ]+\.go:[0-9]+: /, "", line)) logged[test] = line
}

field("Action") == "skip" {
  reason = logged[test]
  sub(/\/[^ ]*$/, " (subtests)", test)
  if (!(reason in tests)) reasons[++count] = reason
  if (!listed[reason, test]++) tests[reason] = tests[reason] "\n    " test
}

END {
  for (i = 1; i <= count; i++) print "SKIPPED: " reasons[i] tests[reasons[i]]
}
