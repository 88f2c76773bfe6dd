# A working calendar to start from. Edit the hours, add the public holidays, then view it with
#   motcua calendar show FIRST --calendar NAME.yaml
# A district file in the same folder selects it with calendar: NAME
language: 1                  # version of the file format
calendar: NAME
edition: "1"                 # change it whenever the calendar changes
title: Working calendar
zone: ZONE
dates: dmy                   # how dates are shown and typed: dmy (31/12/2026), mdy (12/31/2026) or ymd (2026-12-31)
roll_forward: false          # true moves a due date that falls on a day off to the next working day
from: "FIRST-01-01"           # the first date that the calendar covers
to: "LAST-12-31"             # the last date; no due date can be calculated beyond it
provisional: [UNDECIDED]   # years whose holidays you have not entered yet; due dates in them may change

sessions:                    # office hours; the first line that matches a date applies
  - {days: mon-fri, hours: ["09:00-17:00"]}

closures:                    # days off; for several days in a row, add “to” with the last day
CLOSURES
# - {date: "FIRST-12-25", to: "FIRST-12-26", title: Christmas}
