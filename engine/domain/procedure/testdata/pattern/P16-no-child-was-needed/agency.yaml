language: 1
procedure: agency
version: 1
title: Ý kiến một cơ quan | One agency's opinion
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  consulted: Cơ quan được hỏi ý kiến | Consulted agency
open: {title: Nhận câu hỏi | Receive the question, by: parent, to: asked}
states:
  asked:
    owner: consulted
    duty: Đồng ý hoặc từ chối | Agree or refuse
    within: 5 working days
    transitions:
      agree: {title: Đồng ý | Agree, issues: result, to: agreed}
      object: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: objected}
  agreed: {title: Đồng ý | Agreed, outcome: done}
  objected: {title: Không đồng ý | Refused, outcome: refused}
