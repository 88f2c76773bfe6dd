language: 1
procedure: letter
version: 1
title: Thư | Letter
legal: {basis: [Mẫu]}
follows: one-stop-3
within: 5 working days
steps: {answer: {owner: one_stop, duty: Trả lời | Answer it, decides: true}}
