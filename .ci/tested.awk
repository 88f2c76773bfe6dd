# Follows event.awk, and exits with status 1 unless some test has passed.
# A test with subtests does not count, because Go lets it pass even if all of them are skipped.

field("Action") == "run" {
  parent = test
  while (sub(/\/[^\/ ]*$/, "", parent)) has_subtests[parent] = 1
}

field("Action") == "pass" && !(test in has_subtests) { passed++ }

END { exit !passed }
