# Steps at other offices, waits, an intermediate result, and a column of times for islands.
language: 1
procedure: across
version: 1
title: Giao khu vực nuôi biển | Allotment of a sea farm
legal: {basis: [Law 1]}
follows: one-stop-3
classes: {island: Hải đảo | Islands}
within: 12 ngày làm việc
within_in: {island: 16 ngày làm việc}
roles: {tax: Cơ quan thuế | Tax office}
documents: {application: Đơn | Application, consent: Văn bản chấp thuận | Letter of consent}
data: {place: {type: district, title: Xã có khu vực biển | Commune of the site}}
steps:
  prepare: {owner: officer, within: 1 ngày, duty: Kiểm tra | Check}
  survey: {at: place, within: 2 ngày, within_in: {island: 5 ngày}, duty: Khảo sát | Survey the site}
  confirm: {at: place, owner: signer, within: 1 ngày, duty: Xác nhận | Confirm the survey}
  examine: {owner: officer, within: 3 ngày, within_in: {island: 4 ngày}, duty: Thẩm định | Examine}
  agree: {owner: signer, within: 1 ngày, issues: consent, duty: Chấp thuận | Consent}
  posting: {waits_for: date, within: 10 ngày, duty: Niêm yết | Post the notice}
  assess: {at: tax, within: 2 ngày, duty: Tính tiền | Assess the fee}
  pay: {waits_for: applicant, duty: Nộp tiền | Pay the fee}
  draft: {owner: officer, within: 1 ngày, duty: Dự thảo | Draft the decision}
  sign: {owner: signer, within: 1 ngày, duty: Ký | Sign, decides: true}
