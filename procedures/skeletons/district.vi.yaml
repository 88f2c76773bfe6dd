# Một địa phương để bắt đầu. Sửa tên, đơn vị, người; nạp bằng
#   motcua district load NAME.yaml
# Lời viết “tiếng Việt | tiếng Anh” hoặc chỉ một thứ tiếng; trong ngoặc kép nếu có dấu phẩy, hai chấm hay ngoặc.
language: 1                  # phiên bản ngôn ngữ
district: NAME               # mã, không đổi về sau
title: "NAME"
calendar: CALENDAR           # lịch kèm theo (vietnam, weekdays), hoặc tệp lịch bên cạnh
# sessions:                  # giờ thứ Bảy là giờ trực một cửa: người nộp xem được, nhưng không tính vào thời hạn giải quyết
#   - {days: sat, hours: ["08:00-12:00"]}
# closures:                  # ngày nghỉ riêng của địa phương
#   - {date: "2026-10-10", title: Lễ hội của phường, hours: ["13:00-17:00"]}   # bỏ hours nếu nghỉ cả ngày

units:                       # đơn vị, trưởng đơn vị, công chức và vai trò của họ
  ubnd: {title: Ủy ban nhân dân phường | People's Committee of the ward, level: commune, head: anh}
  lanh-dao:
    title: Lãnh đạo Ủy ban nhân dân | Leaders of the Committee
    parent: ubnd
    level: commune
    head: anh
    officers:
      anh: {name: Nguyễn Thị Anh, roles: [LEADERS]}   # hoặc chỉ viết anh: [LEADERS]
      bach: {name: Lê Văn Bách, roles: [LEADERS]}
  trung-tam:
    title: Trung tâm Phục vụ hành chính công | Public administration service centre
    parent: ubnd
    level: commune
    head: diep
    officers:
      diep: {name: Trần Thị Diệp, roles: [DESK]}
      em: {name: Phạm Văn Em, roles: [DESK]}
  van-phong:
    title: Văn phòng HĐND và UBND | Office of the People's Council and Committee
    parent: ubnd
    level: commune
    head: hanh
    officers:
      hanh: {name: Đỗ Thị Hạnh, roles: [OFFICE]}
      ich: {name: Vũ Văn Ích, roles: [OFFICE, administrator]}   # người giữ tệp này và cấp quyền đăng nhập; auditor: người kiểm tra, xem được tất cả, không thay đổi gì

# leave:                     # nghỉ phép; substitute là người thay, có thể bỏ trống
#   - {officer: diep, from: "2026-12-24", to: "2026-12-31", substitute: em}

roles:                       # vai trò của thủ tục → đơn vị thực hiện
ROLES
procedures:                  # các thủ tục ở đây; đổi phiên bản bằng motcua catalogue adopt TỆP
PROCEDURES
