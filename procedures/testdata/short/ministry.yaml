# An outside body decides, in the second of three rows that become one step.
language: 1
procedure: ministry
version: 1
title: Bộ quyết định | The ministry decides
legal: {basis: [Law 1]}
follows: one-stop-3
within: 20 ngày làm việc
steps:
  examine: {owner: officer, within: 4 ngày, duty: Thẩm định | Examine}
  submit: {owner: signer, within: 1 ngày, duty: Ký tờ trình | Sign the submission}
  send: {owner: clerk, within: 1 ngày, duty: Gửi hồ sơ | Send the case}
  check: {owner: officer@cuc, written: Cục | Agency, waits_for: agency, within: 5 ngày, duty: Thẩm tra | Check}
  approve: {owner: signer@bo, written: Bộ | Ministry, waits_for: agency, within: 3 ngày, duty: Phê duyệt | Approve, back_to: submit, decides: true}
  seal: {owner: clerk@bo, waits_for: agency, within: 1 ngày, duty: Đóng dấu | Seal}
  inform: {owner: head, within: 1 ngày, duty: Thông báo | Inform}
