# A working calendar to begin from. Change hours and closures; look at it with
#   motcua calendar show FIRST --calendar NAME.yaml
# A district file beside it uses it by calendar: NAME
language: 1                  # edition of the language
calendar: NAME
edition: "1"                 # change it with the calendar
title: Lịch làm việc của địa phương | Working calendar of the district
offset: "+07:00"             # local time from UTC
from: "FIRST-01-01"           # the first date it holds for
to: "LAST-12-31"             # the last; no limit can be counted beyond

sessions:                    # office hours; the first line that fits a date counts
  - {days: mon-fri, hours: ["07:30-11:30", "13:30-17:00"]}
# - {days: sat, hours: ["07:30-11:30"]}             # Saturday mornings, too
# - {days: mon-fri, season: "04-16..10-15", hours: ["07:00-11:30", "13:30-16:30"]}   # summer hours; put them first

provisional: [UNDECIDED]          # years not yet decided: due dates there are provisional

closures:                    # days off; to is the last of several
CLOSURES

worked:NONE                      # Saturdays worked in exchange for a day off
WORKED

source: ["Thông báo nghỉ lễ, Tết hằng năm"]
