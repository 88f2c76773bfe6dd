# Một lịch làm việc để bắt đầu. Sửa giờ và ngày nghỉ; xem bằng
#   motcua calendar show FIRST --calendar NAME.yaml
# Tệp địa phương bên cạnh dùng lịch này khi ghi calendar: NAME
language: 1                  # phiên bản ngôn ngữ
calendar: NAME
edition: "1"                 # đổi khi sửa lịch
title: Lịch làm việc của địa phương | Working calendar of the district
offset: "+07:00"             # giờ địa phương so với UTC
from: "FIRST-01-01"           # lịch dùng được từ ngày này
to: "LAST-12-31"             # đến hết ngày này; thời hạn không tính quá ngày này

sessions:                    # giờ làm việc; dòng đầu tiên hợp ngày được dùng
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
# - {days: mon-fri, season: "04-16..10-15", hours: ["07:00-11:30", "13:30-16:30"]}   # giờ mùa hè; đặt lên đầu

provisional: [UNDECIDED]          # năm chưa có thông báo chính thức: hạn tính ra chỉ là dự kiến

closures:                    # ngày nghỉ; to là ngày cuối của một đợt
CLOSURES

worked:NONE                      # thứ Bảy làm bù cho một ngày nghỉ hoán đổi
WORKED

source: ["Thông báo nghỉ lễ, Tết hằng năm"]
