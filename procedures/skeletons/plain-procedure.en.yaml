# A procedure to start from. Edit the names, texts and limits, then check it with
#   motcua procedure lint NAME.yaml
# Quote a text that has a comma, colon or bracket.
# “motcua help language” explains every key, and “motcua procedure schema” prints a schema for editors.
language: 1
procedure: NAME
version: 1                   # raise it when the rules change
title: Name of the procedure
legal:
  basis: ["The Act, section …"]
  unverified: ["Every provision and time limit in this file"]   # remove what a lawyer has confirmed

roles: {desk: Reception, officer: Case officer, signer: Manager}

documents:                   # the documents that a case can have
  application: {title: Application, help: Sign it before you scan it., accept: [pdf, jpeg, png], max_size: 20 MB}
  decision: Decision letter

data:                        # the fields of a case; the value of a personal field is kept out of the journal
  applicant_name: {type: string, personal: true, max: 100, title: Name of the applicant, help: As in your passport.}
  fee: {type: decimal, min: 0, by: office, title: Fee paid}   # “by: office” hides the field from the applicant's form; type money would allow only whole amounts
  # postcode: {type: string, pattern: '[A-Z0-9 ]{5,8}', title: Postcode, help: In capitals.}   # a field with a pattern must have a help text

timers:                      # time limits for the whole case
  statutory: {title: Time for a decision, basis: ["The Act, section …"], within: 28 days, starts: [assess], warn_at: [7 days before]}

open: {title: Apply, by: [applicant, desk], needs: [applicant_name, application, "fee?"], issues: receipt, to: assess}

everywhere:                  # transitions that every state offers
  withdraw: {title: Withdraw, by: [applicant], to: withdrawn}

states:                      # each state says who must act, what they must do, and by when
  assess:
    owner: officer
    duty: Assess the application
    within: 10 working days
    transitions:
      recommend: {title: Recommend, to: decide}
  decide:
    owner: signer
    duty: Grant or refuse
    within: 3 working days
    transitions:                   # if a transition issues something, the applicant sees its documents; a refusal also shows its reason
      grant: {title: Grant, needs: [decision], issues: result, to: granted}
      refuse: {title: Refuse, needs: [reason], issues: refusal, to: refused}
  granted: {title: Granted, outcome: done}
  refused: {title: Refused, outcome: refused}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
