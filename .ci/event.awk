# Reads the events of go test -json for the script that follows it, and sets the variable test for each.

# field returns a string of the current event, or "".
function field(name) {
  if (!match($0, "\"" name "\":\"([^\"\\\\]|\\\\.)*")) return ""
  return substr($0, RSTART + length(name) + 4, RLENGTH - length(name) - 4)
}

field("Test") == "" { next }

{
  test = field("Package") " " field("Test")
  sub(/^github.com\/motcua\/motcua\//, "", test)
}
