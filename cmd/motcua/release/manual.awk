# Converts the English help of one command into Markdown for go-md2man. See manuals in build.sh.

function escape(text) {
  gsub(/[][\\`*_<]/, "\\\\&", text)
  return text
}

{ sub(/\(default: 20[0-9][0-9]\)/, "(default: this year)") } # so that the build is reproducible
/^Usage:$/ { section = "SYNOPSIS" }
/^$/ { verbatim = 0 }

# The help begins with the description, which a man page has after the synopsis. A paragraph that begins with a comment
# is a sample file.
!section {
  if (/^# /) verbatim = 1
  description = description (verbatim ? "    " $0 : escape($0)) "\n"
  next
}

/^[A-Z].*:$/ {
  if (!/^Usage:$/) {
    if (section == "SYNOPSIS") print "# DESCRIPTION\n\n" description
    section = toupper(substr($0, 1, length($0) - 1))
  }
  verbatim = section == "SYNOPSIS" || section == "EXAMPLES"
  print "# " section "\n"
  next
}

verbatim { print "  " $0; next }

# A row of a table has a command or a flag, at least two spaces, and a description.
sub(/^  +/, "") && match($0, /  +/) {
  print "**" escape(substr($0, 1, RSTART - 1)) "**\n: " escape(substr($0, RSTART + RLENGTH)) "\n"
  next
}

{ print escape($0) }
