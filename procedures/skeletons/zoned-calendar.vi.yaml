# Một lịch làm việc để bắt đầu. Sửa giờ, thêm các ngày lễ; xem bằng
#   motcua calendar show FIRST --calendar NAME.yaml
# Tệp địa phương bên cạnh dùng lịch này khi ghi calendar: NAME
language: 1                  # phiên bản ngôn ngữ
calendar: NAME
edition: "1"                 # đổi khi sửa lịch
title: Lịch làm việc | Working calendar
zone: ZONE
dates: dmy                   # cách hiện và nhập ngày: dmy (31/12/2026), mdy (12/31/2026) hoặc ymd (2026-12-31)
roll_forward: false          # true: hạn rơi vào ngày nghỉ thì lùi đến ngày làm việc kế tiếp, như ở Việt Nam
from: "FIRST-01-01"           # lịch dùng được từ ngày này
to: "LAST-12-31"             # đến hết ngày này; thời hạn không tính quá ngày này
provisional: [UNDECIDED]   # những năm chưa điền ngày lễ: hạn tính ra chỉ là dự kiến

sessions:                    # giờ làm việc; dòng đầu tiên hợp ngày được dùng
  - {days: mon-fri, hours: ["09:00-17:00"]}

closures:                    # ngày nghỉ; to là ngày cuối của một đợt
CLOSURES
# - {date: "FIRST-12-25", to: "FIRST-12-26", title: Giáng sinh | Christmas}
