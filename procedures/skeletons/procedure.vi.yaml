# Một thủ tục để bắt đầu. Sửa tên, lời và thời hạn, rồi kiểm tra bằng
#   motcua procedure lint NAME.yaml
# Lời viết “tiếng Việt | tiếng Anh”, hoặc một lời cho cả hai; lời có dấu phẩy, hai chấm hay ngoặc thì để trong ngoặc kép.
# “motcua help language” giải thích mọi khóa; “motcua procedure schema” in lược đồ cho trình soạn thảo.
language: 1
procedure: NAME
version: 1                   # tăng lên khi nội dung thay đổi
# code: ["1.000000"]         # các mã trong cơ sở dữ liệu quốc gia, trong ngoặc kép
title: Tên thủ tục | Name of the procedure
legal:
  basis: ["Nghị định …, Điều …"]
  unverified: ["Mọi căn cứ và thời hạn trong tệp này"]   # bỏ những gì cán bộ pháp chế đã xác nhận
# fee: 50000                 # số đồng, hoặc bằng lời

# Mẫu thêm việc tiếp nhận, một lần yêu cầu bổ sung, từ chối, rút hồ sơ, xin lỗi và trả kết quả.
# “motcua procedure show NAME.yaml --expanded” in ra tất cả, thành một tệp sửa được mọi chỗ.
follows: one-stop-3
within: 5 ngày làm việc      # tổng thời hạn; nhận đủ bổ sung thì tính lại từ đầu

documents:                   # giấy tờ; giấy nào không bước nào cần thì phải có khi tiếp nhận
  application: Đơn đề nghị | Application
  draft: Dự thảo kết quả | Draft result
  # Giấy tờ còn có thể có lời hướng dẫn, và giới hạn tệp mà người nộp tải lên:
  # plan: {title: Bản vẽ | Plan, help: Tỷ lệ 1/100 | At a scale of 1 to 100, accept: [pdf], max_size: 50 MB}

data:                        # dữ liệu của hồ sơ; personal: nhật ký không giữ giá trị
  applicant_name: {type: string, personal: true, title: Họ tên người nộp | Name of the applicant}
  # Trường còn có thể có help, min, max và pattern. Có “by: office” thì biểu mẫu của người nộp không hỏi:
  # floors: {type: integer, min: 1, max: 7, by: applicant, title: Số tầng | Floors, help: Kể cả tầng trệt | With the ground floor}
  # Địa chỉ, điện thoại và cách nhận kết quả không cần ghi: giấy tiếp nhận nào cũng hỏi.

steps:                       # theo thứ tự: ai giữ hồ sơ, phải làm gì, trong bao lâu
  check:
    owner: officer           # one_stop, officer, head, signer hoặc clerk; kèm cơ quan thì ghi như officer@kinh_te
    duty: "Thẩm tra hồ sơ, dự thảo kết quả | Examine the application, draft the result"
    within: 2 ngày           # hoặc "0,5 ngày", 1/4 ngày, 04 giờ, Không tính thời gian
    event: submit            # sự kiện kết thúc bước; không ghi thì lấy tên bước
    title: Thẩm tra và trình ký | Examine and submit
    needs: [draft]
  sign:
    owner: signer
    duty: Ký hoặc trả lại | Sign or send back
    within: 1 ngày
    title: Ký | Sign
    decides: true            # đúng một bước quyết định; bước này xong mới có kết quả
    not_by: submit           # không phải người đã trình
