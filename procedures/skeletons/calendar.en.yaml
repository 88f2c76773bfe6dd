# A working calendar to start from. Edit the hours and closures, then view it with
#   motcua calendar show FIRST --calendar NAME.yaml
# A district file in the same folder selects it with calendar: NAME
language: 1                  # version of the file format
calendar: NAME
edition: "1"                 # change it whenever the calendar changes
title: Lịch làm việc của địa phương | Working calendar of the district
offset: "+07:00"             # offset of local time from UTC
from: "FIRST-01-01"           # the first date that the calendar covers
to: "LAST-12-31"             # the last date; no due date can be calculated beyond it

sessions:                    # office hours; the first line that matches a date applies
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
# - {days: mon-fri, season: "04-16..10-15", hours: ["07:00-11:30", "13:30-16:30"]}   # summer hours; put them first

provisional: [UNDECIDED]          # years whose days off are not decided yet; due dates in them may change

closures:                    # days off; for several days in a row, add “to” with the last day
CLOSURES

worked:NONE                      # Saturdays worked in exchange for a day off
WORKED

source: ["Thông báo nghỉ lễ, Tết hằng năm"]
