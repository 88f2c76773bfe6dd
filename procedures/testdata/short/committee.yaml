# A department prepares the case and consults another body. The province's committee decides it.
language: 1
procedure: committee
version: 1
title: Ủy ban quyết định | The committee decides
legal: {basis: [Law 1]}
fee: 50000
follows: one-stop-3
online: true
within: 15 ngày làm việc
steps:
  receive: {owner: one_stop, within: "0,5 ngày", duty: Tiếp nhận | Receive}
  examine: {owner: officer@so, within: 4 ngày, duty: Thẩm định | Examine}
  consult: {owner: officer@thue, written: Thuế | Tax office, waits_for: agency, within: 2 ngày, duty: Cho ý kiến | Give an opinion}
  submit: {owner: signer@so, within: 1 ngày, duty: Ký tờ trình | Sign the submission}
  send: {owner: clerk@so, within: "0,5 ngày", duty: Gửi hồ sơ | Send the case}
  approve: {owner: officer@tinh, within: 3 ngày, duty: Phê duyệt | Approve, not_by: examine, decides: true}
  seal: {owner: clerk@tinh, within: "0,5 ngày", duty: Đóng dấu | Seal}
  archive: {owner: officer@so, within: "0,5 ngày", duty: Lưu hồ sơ | File the case}
  collect: {owner: one_stop, duty: Trả kết quả | Hand over}
