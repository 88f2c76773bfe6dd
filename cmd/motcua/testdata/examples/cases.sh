# The examples about single cases. Each example starts from the state that it assumes. 2 March 2026 is a Monday.

cat >tree-felling.yaml <<'END'
language: 1
procedure: tree-felling
version: 1
title: Chặt cây | Tree felling
legal: {basis: [Quy chế]}
roles:
  one_stop: Một cửa | Desk
  officer: Chuyên viên | Officer
  planner: Quy hoạch | Planner
documents:
  declaration: Tờ khai | Declaration
  card: Căn cước | Identity card
  drawings: Bản vẽ | Drawings
data:
  requester: {type: string, personal: true, title: Người nộp | Applicant}
  applicant: {type: string, personal: true, title: Chủ cây | Owner of the tree}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế], within: 5 working days, paused_in: [supplement]}
open: {title: Nộp | File, by: [one_stop], needs: [requester, applicant, declaration, "card?"], to: arrived}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, one_stop], to: withdrawn}
states:
  arrived:
    owner: one_stop
    duty: Tiếp nhận | Receive it
    within: 4 working hours
    transitions:
      accept: {title: Tiếp nhận | Accept, issues: receipt, to: check}
  check:
    owner: officer
    duty: Kiểm tra | Check it
    within: 2 working days
    forward_to: [planner]
    transitions:
      inspect: {title: Xem cây | Inspect the tree, needs: [reason], at_most: 1, extends: {legal: 10 working days}}
      ask: {title: Yêu cầu bổ sung | Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      grant: {title: Cho phép | Grant, issues: result, to: granted}
  supplement:
    owner: one_stop
    duty: Chờ bổ sung | Wait for the papers
    waits_for: applicant
    within: 10 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: ["drawings?"], to: check}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  granted: {title: Được phép | Granted, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
END
cat >ward.yaml <<'END'
language: 1
district: ward
calendar: weekdays
units:
  top: {title: Lãnh đạo, head: hai, officers: {hai: []}}
  ho-tich:
    title: Hộ tịch
    parent: top
    head: minh
    officers: {minh: [officer], nga: [officer], dung: [officer], binh: [officer]}
  desk: {title: Một cửa, parent: ho-tich, officers: {diep: [one_stop]}}
  do-thi: {title: Đô thị, parent: top, head: sang, officers: {sang: [planner]}}
  fire: {title: Cứu hỏa, parent: top, head: phuoc, officers: {phuoc: [planner]}}
roles: {one_stop: [desk], officer: [ho-tich], planner: [do-thi]}
procedures: [tree-felling]
END
printf '%%PDF-1.4\n' | tee scan.pdf front.pdf >back.pdf
motcua migrate --virtual-clock
motcua district load ward.yaml --at 2026-03-02T07:00
for _ in 1 2 3; do
  motcua case open tree-felling --as diep --set requester=Mary --set applicant=Mary \
    --doc declaration=scan.pdf --doc card=front.pdf --doc card=back.pdf --at 2026-03-02T10:00
done
save filed

motcua case do 0001 accept --as diep
motcua case do 0002 0003 accept --as diep
save accepted
motcua case options 0001 --as minh
motcua case show 0001
motcua case show 0001 --entry 1
motcua case due 0001 --timer legal
motcua case document 0001 declaration --out declaration.pdf
motcua case document 0001 card.2 --out back.jpg
motcua case slip 0001
motcua case slip 0001 receipt --out receipt.html --server https://motcua.phuong.example
motcua case do 0001 claim --as nga
motcua case do 0001 forward --as nga --unit do-thi --reason "A matter of planning"

restore accepted
motcua case do 0001 assign --as minh --officer nga

restore accepted
motcua case do 0001 0002 0003 assign --as minh --officer nga --id monday
save assigned
motcua case list --mine --as nga
motcua case reassign --as minh --from nga --to dung --dry-run

restore accepted
motcua case extend 0003 legal --as minh --add "2 working days" --reason "It must be verified"

# Corrections.
restore filed
motcua case correct 0001 --as diep --set requester="Mary Hall" --reason "The name was mistyped"
restore filed
printf 'another page\n' >>scan.pdf
motcua case correct 0001 --as diep --doc declaration=scan.pdf --reason "The wrong file"
restore filed
motcua case correct 0001 --as diep --received 2026-03-02T09:00 --reason "Received on paper in a power cut"
restore accepted
motcua case do 0001 inspect --as nga --reason "The tree is far away"
motcua case correct 0001 --as diep --extension legal="2 working days" --reason "Two days were meant"

restore accepted
motcua case void 0002 --as diep --duplicate-of 0001 --reason "Entered twice"
save proposed
motcua case confirm 0002 --as minh
restore proposed
motcua case confirm 0002 --as minh --decline --reason "These are two cases"

restore accepted
motcua case do 0001 withdraw --as diep
save withdrawn
motcua case reopen 0001 --as diep --reason "Withdrawn by mistake"
restore withdrawn
motcua case erase 0001 requester --as minh --reason "At the applicant's request"
restore accepted
motcua case do 0001 note --as diep --reason "The neighbour has complained"
motcua case erase 0001 --entry 3 --as minh --reason "A note on the wrong case"

restore accepted
motcua case do 0002 ask --as nga --reason "No drawings" --set lacks=drawings
motcua case do 0001 note --as nga --reason "A later day" --at 2026-03-20T09:00
motcua case reopen 0002 --as diep --supplied 2026-03-10T09:00 --doc drawings=scan.pdf --reason "Supplied, but not entered"

# Requests.
restore accepted
motcua case do 0001 claim --as binh
motcua case request 0001 fire --as binh --reason "Is the tree a danger?"
motcua case request 0001 fire --as binh --due 2026-03-16 --reason "They need a week more"
motcua case request 0001 fire --as binh --recall --reason "Asked by mistake"

# Supervision. The examples refer to journal entries by number. The notes pad the journal so that the numbers match.
restore assigned
motcua case do 0001 send_reminder --as minh
motcua case do 0001 note --as nga --reason "Seen"
motcua case do 0001 ask_explanation --as minh --reason "Why is it late?"
motcua case do 0001 give_explanation --as nga --reason "The tree is far away"
motcua case do 0001 accept_answer --as minh --answer 7

restore accepted
motcua case do 0002 note --as nga --reason "A later day" --at 2026-03-16T09:00
motcua case answer 0001 --as minh --text "The civil register was down"

restore assigned
motcua case do 0001 note --as nga --reason "Back at work" --at 2026-03-16T09:00
motcua case do 0001 send_reminder --as minh
motcua case do 0001 note --as nga --reason "Seen"
motcua case rule 0001 0002 --as hai --held-by nga --from 2026-03-04T08:00 --to 2026-03-13T17:00 --reason "Sick note 12/GRV"
motcua case rule 0001 --as hai --revoke 9 --reason "The wrong case"

# A new version.
restore accepted
sed 's/^version: 1/version: 2/; s/within: 5 working days/within: 7 working days/' tree-felling.yaml >second.yaml
motcua catalogue adopt second.yaml
motcua case migrate tree-felling --from 1 --to 2 --apply --reason "the limit was mistyped"

# Checkpoints and proofs.
restore accepted
motcua case do 0001 withdraw --as diep
motcua audit checkpoint
motcua audit witness --checkpoints checkpoints --once --db motcua.db
motcua audit replay
motcua audit replay --case 0001
motcua audit prove 0001 --checkpoints checkpoints
restore accepted
motcua case do 0001 note --as nga --reason "Seen"
motcua audit witness --checkpoints checkpoints --once
motcua audit prove 0001 --value applicant --value reason --out proof.json
motcua audit verify proof.json
motcua audit verify proof.json --checkpoints checkpoints
motcua backup audit.db --for-audit
motcua audit replay --db audit.db
motcua audit replay --db audit.db --checkpoints checkpoints

# The example about a result on paper needs a case that is due on Monday, and whose result is entered on Tuesday.
restore filed
rm motcua.db*
sed 's/within: 5 working days/within: same day/' ../filed/tree-felling.yaml >tree-felling.yaml
motcua migrate --virtual-clock
motcua district load ward.yaml --at 2026-03-02T07:00
motcua case open tree-felling --as diep --set requester=Mary --set applicant=Mary --on-paper declaration --at 2026-03-02T10:00
motcua case do 0001 accept --as diep
motcua case do 0001 grant --as nga --at 2026-03-03T08:15
motcua case correct 0001 --as diep --ready 2026-03-02T14:20 --reason "Signed on paper in a power cut"
motcua clock "2026-04-16 09:00"
