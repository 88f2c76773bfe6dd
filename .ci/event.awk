# Parses the events of "go test -json". Load this file before skipped.awk or tested.awk. It drops events that do not
# belong to a test. For the others, it sets the variable "test" to the package and the name of the test.

# field returns the value of a string field in the current event, or "" if the field is absent.
function field(name) {
  if (!match($0, "\"" name "\":\"([^\"\\\\]|\\\\.)*")) return ""
  return substr($0, RSTART + length(name) + 4, RLENGTH - length(name) - 4)
}

field("Test") == "" { next }

{
  test = field("Package") " " field("Test")
  sub(/^github.com\/motcua\/motcua\//, "", test)
}
