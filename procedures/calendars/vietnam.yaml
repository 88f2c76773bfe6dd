# The working calendar of Viet Nam's civil service. Sources: Labour Code 2019 art. 111, 112; Decision 188/1999/QĐ-TTg
# (Saturday and Sunday off); the yearly notices named under basis. A holiday on a weekend is listed so that its name is
# shown. «Nghỉ bù» is a day off in lieu, under art. 111(3). The years under provisional are estimates from the lunar calendar
# at UTC+7. In them, Tết lasts five days and starts two days before the lunar new year, or one day before if the new year
# is a Tuesday. The extra day next to 2 September is chosen to lengthen the weekend, and no working days are swapped.
# A swap of 23 and 28 November 2026 was proposed in September 2026, but is not decided. This calendar leaves the swap out.
# The calendar vietnam-2026-swap includes it.
language: 1
calendar: vietnam
edition: "2026-09"
title: Lịch làm việc công chức Việt Nam 2020-2030 | Working calendar of Viet Nam 2020-2030
offset: "+07:00"
from: "2020-01-01"
to: "2030-12-31"
sessions:
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
provisional: [2027, 2028, 2029, 2030]
source:
  - "Bộ luật Lao động 2019, điều 111, 112"
  - Quyết định 188/1999/QĐ-TTg
  - "Nghị quyết 28/2026/QH16, điều 2 (Ngày Văn hóa Việt Nam)"
  - "Thông báo nghỉ Tết, nghỉ lễ hằng năm, ghi ở từng ngày"
closures:
  # 2020
  - {date: "2020-01-01", title: Tết Dương lịch | New Year's Day, basis: [Bộ luật Lao động 2012 điều 115]}
  - {date: "2020-01-23", to: "2020-01-27", title: Tết Nguyên đán | Lunar New Year, basis: [Bộ luật Lao động 2012 điều 115]}
  - {date: "2020-01-28", to: "2020-01-29", title: Nghỉ bù Tết Nguyên đán | In lieu of Lunar New Year, basis: [Bộ luật Lao động 2012 điều 115]}
  - {date: "2020-04-02", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day, basis: [Bộ luật Lao động 2012 điều 115]}
  - {date: "2020-04-30", title: Ngày Chiến thắng | Reunification Day, basis: [Bộ luật Lao động 2012 điều 115]}
  - {date: "2020-05-01", title: Ngày Quốc tế lao động | Labour Day, basis: [Bộ luật Lao động 2012 điều 115]}
  - {date: "2020-09-02", title: Quốc khánh | National Day, basis: [Bộ luật Lao động 2012 điều 115]}
  # 2021
  - {date: "2021-01-01", title: Tết Dương lịch | New Year's Day, basis: [4875/TB-LĐTBXH]}
  - {date: "2021-02-10", to: "2021-02-14", title: Tết Nguyên đán | Lunar New Year, basis: [4875/TB-LĐTBXH]}
  - {date: "2021-02-15", to: "2021-02-16", title: Nghỉ bù Tết Nguyên đán | In lieu of Lunar New Year, basis: [4875/TB-LĐTBXH]}
  - {date: "2021-04-21", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day, basis: [4875/TB-LĐTBXH]}
  - {date: "2021-04-30", title: Ngày Chiến thắng | Reunification Day, basis: [4875/TB-LĐTBXH]}
  - {date: "2021-05-01", title: Ngày Quốc tế lao động | Labour Day, basis: [4875/TB-LĐTBXH]}
  - {date: "2021-05-03", title: Nghỉ bù Ngày Quốc tế lao động | In lieu of Labour Day, basis: [4875/TB-LĐTBXH]}
  - {date: "2021-09-02", to: "2021-09-03", title: Quốc khánh | National Day, basis: [4875/TB-LĐTBXH]}
  # 2022
  - {date: "2022-01-01", title: Tết Dương lịch | New Year's Day, basis: [119/TB-LĐTBXH]}
  - {date: "2022-01-03", title: Nghỉ bù Tết Dương lịch | In lieu of New Year's Day, basis: [119/TB-LĐTBXH]}
  - {date: "2022-01-31", to: "2022-02-04", title: Tết Nguyên đán | Lunar New Year, basis: [119/TB-LĐTBXH]}
  - {date: "2022-04-10", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day, basis: [119/TB-LĐTBXH]}
  - {date: "2022-04-11", title: Nghỉ bù Giỗ Tổ Hùng Vương | In lieu of Hùng Kings' Day, basis: [119/TB-LĐTBXH]}
  - {date: "2022-04-30", title: Ngày Chiến thắng | Reunification Day, basis: [119/TB-LĐTBXH]}
  - {date: "2022-05-01", title: Ngày Quốc tế lao động | Labour Day, basis: [119/TB-LĐTBXH]}
  - {date: "2022-05-02", title: Nghỉ bù Ngày Chiến thắng | In lieu of Reunification Day, basis: [119/TB-LĐTBXH]}
  - {date: "2022-05-03", title: Nghỉ bù Ngày Quốc tế lao động | In lieu of Labour Day, basis: [119/TB-LĐTBXH]}
  - {date: "2022-09-01", to: "2022-09-02", title: Quốc khánh | National Day, basis: [119/TB-LĐTBXH]}
  # 2023
  - {date: "2023-01-01", title: Tết Dương lịch | New Year's Day, basis: [5034/TB-LĐTBXH]}
  - {date: "2023-01-02", title: Nghỉ bù Tết Dương lịch | In lieu of New Year's Day, basis: [5034/TB-LĐTBXH]}
  - {date: "2023-01-20", to: "2023-01-24", title: Tết Nguyên đán | Lunar New Year, basis: [5034/TB-LĐTBXH]}
  - {date: "2023-01-25", to: "2023-01-26", title: Nghỉ bù Tết Nguyên đán | In lieu of Lunar New Year, basis: [5034/TB-LĐTBXH]}
  - {date: "2023-04-29", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day, basis: [5034/TB-LĐTBXH]}
  - {date: "2023-04-30", title: Ngày Chiến thắng | Reunification Day, basis: [5034/TB-LĐTBXH]}
  - {date: "2023-05-01", title: Ngày Quốc tế lao động | Labour Day, basis: [5034/TB-LĐTBXH]}
  - {date: "2023-05-02", title: Nghỉ bù Giỗ Tổ Hùng Vương | In lieu of Hùng Kings' Day, basis: [5034/TB-LĐTBXH]}
  - {date: "2023-05-03", title: Nghỉ bù Ngày Chiến thắng | In lieu of Reunification Day, basis: [5034/TB-LĐTBXH]}
  - {date: "2023-09-01", to: "2023-09-02", title: Quốc khánh | National Day, basis: [5034/TB-LĐTBXH]}
  - {date: "2023-09-04", title: Nghỉ bù Quốc khánh | In lieu of National Day, basis: [5034/TB-LĐTBXH]}
  # 2024
  - {date: "2024-01-01", title: Tết Dương lịch | New Year's Day, basis: [5015/TB-LĐTBXH]}
  - {date: "2024-02-08", to: "2024-02-12", title: Tết Nguyên đán | Lunar New Year, basis: [5015/TB-LĐTBXH]}
  - {date: "2024-02-13", to: "2024-02-14", title: Nghỉ bù Tết Nguyên đán | In lieu of Lunar New Year, basis: [5015/TB-LĐTBXH]}
  - {date: "2024-04-18", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day, basis: [5015/TB-LĐTBXH]}
  - {date: "2024-04-29", title: Nghỉ hoán đổi | Day off by swap, basis: [1570/TB-LĐTBXH]}
  - {date: "2024-04-30", title: Ngày Chiến thắng | Reunification Day, basis: [5015/TB-LĐTBXH]}
  - {date: "2024-05-01", title: Ngày Quốc tế lao động | Labour Day, basis: [5015/TB-LĐTBXH]}
  - {date: "2024-09-02", to: "2024-09-03", title: Quốc khánh | National Day, basis: [5015/TB-LĐTBXH]}
  # 2025
  - {date: "2025-01-01", title: Tết Dương lịch | New Year's Day, basis: [6150/TB-BLĐTBXH]}
  - {date: "2025-01-27", to: "2025-01-31", title: Tết Nguyên đán | Lunar New Year, basis: [6150/TB-BLĐTBXH]}
  - {date: "2025-04-07", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day, basis: [6150/TB-BLĐTBXH]}
  - {date: "2025-04-30", title: Ngày Chiến thắng | Reunification Day, basis: [6150/TB-BLĐTBXH]}
  - {date: "2025-05-01", title: Ngày Quốc tế lao động | Labour Day, basis: [6150/TB-BLĐTBXH]}
  - {date: "2025-05-02", title: Nghỉ hoán đổi | Day off by swap, basis: [6150/TB-BLĐTBXH]}
  - {date: "2025-09-01", to: "2025-09-02", title: Quốc khánh | National Day, basis: [6150/TB-BLĐTBXH]}
  # 2026
  - {date: "2026-01-01", title: Tết Dương lịch | New Year's Day, basis: [9441/TB-BNV]}
  - {date: "2026-01-02", title: Nghỉ hoán đổi | Day off by swap, basis: [12729/VPCP-KGVX]}
  - {date: "2026-02-16", to: "2026-02-20", title: Tết Nguyên đán | Lunar New Year, basis: [9441/TB-BNV]}
  - {date: "2026-04-26", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day, basis: [9441/TB-BNV]}
  - {date: "2026-04-27", title: Nghỉ bù Giỗ Tổ Hùng Vương | In lieu of Hùng Kings' Day, basis: [9441/TB-BNV]}
  - {date: "2026-04-30", title: Ngày Chiến thắng | Reunification Day, basis: [9441/TB-BNV]}
  - {date: "2026-05-01", title: Ngày Quốc tế lao động | Labour Day, basis: [9441/TB-BNV]}
  - {date: "2026-08-31", title: Nghỉ hoán đổi | Day off by swap, basis: [3383/BNV-CVL]}
  - {date: "2026-09-01", to: "2026-09-02", title: Quốc khánh | National Day, basis: [9441/TB-BNV]}
  - {date: "2026-11-24", title: Ngày Văn hóa Việt Nam | Vietnam Culture Day, basis: [28/2026/QH16]}
  # 2027, proposed
  - {date: "2027-01-01", title: Tết Dương lịch | New Year's Day}
  - {date: "2027-02-04", to: "2027-02-08", title: Tết Nguyên đán | Lunar New Year}
  - {date: "2027-02-09", to: "2027-02-10", title: Nghỉ bù Tết Nguyên đán | In lieu of Lunar New Year}
  - {date: "2027-04-16", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day}
  - {date: "2027-04-30", title: Ngày Chiến thắng | Reunification Day}
  - {date: "2027-05-01", title: Ngày Quốc tế lao động | Labour Day}
  - {date: "2027-05-03", title: Nghỉ bù Ngày Quốc tế lao động | In lieu of Labour Day}
  - {date: "2027-09-02", to: "2027-09-03", title: Quốc khánh | National Day}
  - {date: "2027-11-24", title: Ngày Văn hóa Việt Nam | Vietnam Culture Day, basis: [28/2026/QH16]}
  # 2028, proposed
  - {date: "2028-01-01", title: Tết Dương lịch | New Year's Day}
  - {date: "2028-01-03", title: Nghỉ bù Tết Dương lịch | In lieu of New Year's Day}
  - {date: "2028-01-24", to: "2028-01-28", title: Tết Nguyên đán | Lunar New Year}
  - {date: "2028-04-04", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day}
  - {date: "2028-04-30", title: Ngày Chiến thắng | Reunification Day}
  - {date: "2028-05-01", title: Ngày Quốc tế lao động | Labour Day}
  - {date: "2028-05-02", title: Nghỉ bù Ngày Chiến thắng | In lieu of Reunification Day}
  - {date: "2028-09-01", to: "2028-09-02", title: Quốc khánh | National Day}
  - {date: "2028-09-04", title: Nghỉ bù Quốc khánh | In lieu of National Day}
  - {date: "2028-11-24", title: Ngày Văn hóa Việt Nam | Vietnam Culture Day, basis: [28/2026/QH16]}
  # 2029, proposed
  - {date: "2029-01-01", title: Tết Dương lịch | New Year's Day}
  - {date: "2029-02-12", to: "2029-02-16", title: Tết Nguyên đán | Lunar New Year}
  - {date: "2029-04-23", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day}
  - {date: "2029-04-30", title: Ngày Chiến thắng | Reunification Day}
  - {date: "2029-05-01", title: Ngày Quốc tế lao động | Labour Day}
  - {date: "2029-09-02", to: "2029-09-03", title: Quốc khánh | National Day}
  - {date: "2029-09-04", title: Nghỉ bù Quốc khánh | In lieu of National Day}
  - {date: "2029-11-24", title: Ngày Văn hóa Việt Nam | Vietnam Culture Day, basis: [28/2026/QH16]}
  # 2030, proposed
  - {date: "2030-01-01", title: Tết Dương lịch | New Year's Day}
  - {date: "2030-01-31", to: "2030-02-04", title: Tết Nguyên đán | Lunar New Year}
  - {date: "2030-02-05", to: "2030-02-06", title: Nghỉ bù Tết Nguyên đán | In lieu of Lunar New Year}
  - {date: "2030-04-12", title: Giỗ Tổ Hùng Vương | Hùng Kings' Day}
  - {date: "2030-04-30", title: Ngày Chiến thắng | Reunification Day}
  - {date: "2030-05-01", title: Ngày Quốc tế lao động | Labour Day}
  - {date: "2030-09-02", to: "2030-09-03", title: Quốc khánh | National Day}
  - {date: "2030-11-24", title: Ngày Văn hóa Việt Nam | Vietnam Culture Day, basis: [28/2026/QH16]}
worked:
  - {date: "2024-05-04", for: "2024-04-29", title: Làm bù thứ Bảy | Saturday worked by swap, basis: [1570/TB-LĐTBXH]}
  - {date: "2025-04-26", for: "2025-05-02", title: Làm bù thứ Bảy | Saturday worked by swap, basis: [6150/TB-BLĐTBXH]}
  - {date: "2026-01-10", for: "2026-01-02", title: Làm bù thứ Bảy | Saturday worked by swap, basis: [12729/VPCP-KGVX]}
  - {date: "2026-08-22", for: "2026-08-31", title: Làm bù thứ Bảy | Saturday worked by swap, basis: [3383/BNV-CVL]}
