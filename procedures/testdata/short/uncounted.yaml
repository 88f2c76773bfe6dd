# The table has no officer, and the time of its deciding step is not counted.
language: 1
procedure: uncounted
version: 1
title: Không tính thời gian | Not counted
legal: {basis: [Law 1]}
follows: one-stop-3
within: 3 ngày làm việc
steps:
  receive: {owner: one_stop, within: 1 ngày, duty: Tiếp nhận | Receive}
  review: {owner: head, within: 1 ngày, duty: Xem xét | Review}
  approve: {owner: signer, within: Không tính thời gian, duty: Phê duyệt | Approve, decides: true}
