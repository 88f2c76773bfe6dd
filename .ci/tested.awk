# Exits with status 1 unless at least one test has passed. Load event.awk first.
# A test with subtests does not count, because Go lets it pass even if all of them are skipped.

field("Action") == "run" {
  parent = test
  while (sub(/\/[^\/ ]*$/, "", parent)) has_subtests[parent] = 1
}

field("Action") == "pass" && !(test in has_subtests) { passed++ }

END { exit !passed }
