# Follows event.awk, and lists the skipped tests under their reasons.

# The last line that a test logs before it is skipped gives the reason. Only testscript logs more after that.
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
