# A procedure to start from. Edit the names, texts and limits, then check it with
#   motcua procedure lint NAME.yaml
# It is for Viet Nam. For another country, begin with «motcua calendar new local --zone Europe/Paris», or give --calendar england.
# Texts are «Vietnamese | English», or one for both; quote a text that has a comma, colon or bracket.
# «motcua help language» explains every key, and «motcua procedure schema» prints a schema for editors.
language: 1
procedure: NAME
version: 1                   # raise it when the meaning changes
# code: ["1.000000"]         # codes in the national database, in quotes
title: Tên thủ tục | Name of the procedure
legal:
  basis: ["Nghị định …, Điều …"]
  unverified: ["Mọi căn cứ và thời hạn trong tệp này"]   # remove what a jurist has confirmed
# fee: 50000                 # in đồng, or in words

# The template adds the receipt, one request for a supplement, refusal, withdrawal, apology and the hand-over.
# «motcua procedure show NAME.yaml --expanded» prints it all, as a file that you can change in any way.
follows: one-stop-3
within: 5 ngày làm việc      # the total; it counts again from zero when a supplement has come

documents:                   # papers; the receipt needs those that no step needs
  application: Đơn đề nghị | Application
  draft: Dự thảo kết quả | Draft result
  # A document may also have help, and limit an applicant's files:
  # plan: {title: Bản vẽ | Plan, help: Tỷ lệ 1/100 | At a scale of 1 to 100, accept: [pdf], max_size: 50 MB}

data:                        # fields of the case; personal: the journal does not keep the value
  applicant_name: {type: string, personal: true, title: Họ tên người nộp | Name of the applicant}
  # A field may also have help, min, max and pattern. «by: office» keeps it out of the applicant's form:
  # floors: {type: integer, min: 1, max: 7, by: applicant, title: Số tầng | Floors, help: Kể cả tầng trệt | With the ground floor}
  # Address, telephone and how the result is collected need no line: every receipt asks for them.

steps:                       # in order: who holds the case, what they must do, and by when
  check:
    owner: officer           # one_stop, officer, head, signer or clerk; with its body, as in officer@kinh_te
    duty: "Thẩm tra hồ sơ, dự thảo kết quả | Examine the application, draft the result"
    within: 2 ngày           # or "0,5 ngày", 1/4 ngày, 04 giờ, Không tính thời gian
    event: submit            # the move that ends the step; by default it has the name of the step
    title: Thẩm tra và trình ký | Examine and submit
    needs: [draft]
  sign:
    owner: signer
    duty: Ký hoặc trả lại | Sign or send back
    within: 1 ngày
    title: Ký | Sign
    decides: true            # exactly one step decides; no result is issued before it ends
    not_by: submit           # not the person who submitted it
