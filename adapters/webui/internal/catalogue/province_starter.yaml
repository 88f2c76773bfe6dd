# The starting file for a province. The set-up page adds the province's name and its first administrator.
language: 1
district: province
province: province
calendar: vietnam
units:
  vp: {title: Văn phòng UBND tỉnh, level: province}
roles: {administrator: vp, auditor: vp}
wards:
  units:
    ubnd: {title: Ủy ban nhân dân, level: commune}
    trung-tam: {title: Trung tâm Phục vụ hành chính công, parent: ubnd}
    van-phong: {title: Văn phòng HĐND và UBND, parent: ubnd}
    kinh-te: {title: Phòng Kinh tế, parent: ubnd}
    van-hoa: {title: Phòng Văn hóa - Xã hội, parent: ubnd}
  roles:
    administrator: van-phong
    clerk: van-phong
    kinh_te: kinh-te
    one_stop: trung-tam
    signer: ubnd
    van_hoa_xa_hoi: van-hoa
    van_phong: van-phong
    # Any division may lead or support a task. A request for an opinion from another office goes to the first unit under “officer”.
    chu_tri: [van-phong, kinh-te, van-hoa]
    phoi_hop: [van-phong, kinh-te, van-hoa]
    officer: [van-phong, kinh-te, van-hoa]
    # These roles give access to denunciations, so each person must be appointed to them by name.
    reception: van-phong
    inspector: van-phong
    decider: ubnd
