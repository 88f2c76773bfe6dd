# A file that names a procedure and roles which motcua 0.1.0 shipped.
language: 1
district: ward
calendar: vietnam
units:
  office: {title: Văn phòng, head: an, officers: {an: [one_stop, clerk, economy_head], binh: [economy]}}
roles: {one_stop: [office], clerk: [office], economy: [office], economy_head: [office]}
procedures: [alcohol-retail-licence, identity-card]
