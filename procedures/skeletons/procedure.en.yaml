# A procedure to start from. Edit the names, texts and limits, then check it with
#   motcua procedure lint NAME.yaml
# This file is for Viet Nam. For another country, first run “motcua calendar new local --zone Europe/Paris”, or pass --calendar england.
# Write a text as “Vietnamese | English”, or once for both languages. Quote a text that has a comma, colon or bracket.
# “motcua help language” explains every key, and “motcua procedure schema” prints a schema for editors.
language: 1
procedure: NAME
version: 1                   # raise it when the rules change
# code: ["1.000000"]         # codes in the national database, in quotes
title: Tên thủ tục | Name of the procedure
legal:
  basis: ["Nghị định …, Điều …"]
  unverified: ["Mọi căn cứ và thời hạn trong tệp này"]   # remove what a lawyer has confirmed
# fee: 50000                 # in đồng, or in words

# The template one-stop-3 adds the receipt, one request for missing documents, refusal, withdrawal, apology and handing over the result.
# “motcua procedure show NAME.yaml --expanded” prints the complete procedure, as a file that you can change in any way.
follows: one-stop-3
within: 5 ngày làm việc      # the total time limit; it restarts from zero when the applicant supplies missing documents

documents:                   # a document that no step needs must come with the application
  application: Đơn đề nghị | Application
  draft: Dự thảo kết quả | Draft result
  # A document may also have a help text, and limits on the files that an applicant uploads:
  # plan: {title: Bản vẽ | Plan, help: Tỷ lệ 1/100 | At a scale of 1 to 100, accept: [pdf], max_size: 50 MB}

data:                        # the fields of a case; the value of a personal field is kept out of the journal
  applicant_name: {type: string, personal: true, title: Họ tên người nộp | Name of the applicant}
  # A field may also have help, min, max and pattern. “by: office” keeps it out of the applicant's form:
  # floors: {type: integer, min: 1, max: 7, by: applicant, title: Số tầng | Floors, help: Kể cả tầng trệt | With the ground floor}
  # Do not add fields for the address, the telephone number or how the result is collected. Every receipt asks for them.

steps:                       # in order; each step says who must act, what they must do, and by when
  check:
    owner: officer           # one_stop, officer, head, signer or clerk; you may add the division, as in officer@kinh_te
    duty: "Thẩm tra hồ sơ, dự thảo kết quả | Examine the application, draft the result"
    within: 2 ngày           # or "0,5 ngày", 1/4 ngày, 04 giờ, Không tính thời gian
    event: submit            # the event that ends the step; the default is the name of the step
    title: Thẩm tra và trình ký | Examine and submit
    needs: [draft]
  sign:
    owner: signer
    duty: Ký hoặc trả lại | Sign or send back
    within: 1 ngày
    title: Ký | Sign
    decides: true            # exactly one step decides; no result is issued before it ends
    not_by: submit           # the officer who submitted the case may not sign it
