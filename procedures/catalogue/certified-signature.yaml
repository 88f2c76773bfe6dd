# yaml-language-server: $schema=../procedure.schema.json
# Certified signature. The applicant signs in front of an officer, and gets the document back the same day.
language: 1
procedure: certified-signature
version: 2
code: "2.000884"
title: "Chứng thực chữ ký trong giấy tờ, văn bản | Certification of a signature"
sector: Chứng thực | Certification
legal:
  basis:
    - "Nghị định 23/2015/NĐ-CP, hiệu lực 10/4/2015: Điều 7 (thời hạn), Điều 23 đến Điều 26 (chứng thực chữ ký)"
    - "Nghị định 120/2025/NĐ-CP, hiệu lực 01/7/2025"
  source: Cổng Dịch vụ công quốc gia, thủ tục 2.000884
  unverified: [thời hạn từng bước nội bộ, "mức phí 10.000 đồng/trường hợp", các sửa đổi năm 2026]
fee: 10.000 đồng/trường hợp | 10,000 VND each
roles:
  signer: Người ký chứng thực | Certifying signatory
documents:
  paper:
    title: Giấy tờ sẽ ký | The paper to be signed
    help: "Không ký sẵn: phải ký trước mặt người chứng thực. | Do not sign it yet: you must sign in front of the certifying officer."
data:
  requester: {type: string, personal: true, max: 100, title: Họ tên người yêu cầu | Name of the requester}
follows: one-stop-3
within: same day cut-off 15:00
steps:
  # The officer refuses if the applicant is not of sound mind or has no valid ID, or if the document is a contract or unlawful (Điều 25).
  witness:
    owner: one_stop
    title: Chứng kiến và trình ký | Witness and submit
    duty: "Kiểm tra giấy tờ tùy thân, chứng kiến người yêu cầu ký | Check the identity, see the person sign"
    within: 45 phút
    event: submit
  sign: {owner: signer, title: Ký chứng thực | Certify, duty: Ký chứng thực hoặc trả lại | Certify it or send it back, within: 45 phút, not_by: submit, back_to: witness, decides: true}
  stamp: {owner: clerk, title: Đóng dấu | Stamp, duty: "Vào sổ, đóng dấu | Enter it in the book, stamp it", within: 15 phút, event: stamped}
  collect: {owner: one_stop, duty: "Thu phí, trả giấy tờ đã chứng thực | Take the fee, hand the paper over"}
