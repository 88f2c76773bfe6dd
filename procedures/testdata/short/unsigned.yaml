language: 1
procedure: unsigned
version: 1
title: Xác nhận đối tượng
legal: {basis: [Quyết định mẫu]}
follows: one-stop-3
within: 40 giờ
steps:
  check: {owner: officer@van_hoa_xa_hoi, within: 1 ngày, duty: Kiểm tra}
  decide: {owner: signer@so_noi_vu, written: Giám đốc Sở Nội vụ, waits_for: agency, within: 4 ngày, duty: Quyết định, decides: true}
