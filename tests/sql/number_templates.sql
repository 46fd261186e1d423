-- to_number and to_char: signs, brackets, currency, groups, ordinals, shifted digits.

select to_number('5.01-', 'FM9.999999MI'), to_number('5.01-', 'FM9.999999S'), to_number('-5.01', 'S9.99'), to_number('0.00001-', '9.999999S');
select to_number('<564646.654564>', '999999.999999PR'), to_number('<12>', '99PR'), to_number('12', '99PR');
select to_number('-34,338,492', '99G999G999'), to_number('1,234', 'FM9,999'), to_number('1,234.5', '9G999D9'), to_number('1234', '9,999');
select to_number('+12', 'SG99'), to_number('-12', 'SG99'), to_number('12', 'PL99'), to_number('+12', 'PL99'), to_number('-12', 'MI99'), to_number(' 12', 'MI99');
select to_number('$12.5', 'L99.9'), to_number('12.5', 'L99.9'), to_number('$ 12', 'L99'), to_number('12th', '99TH'), to_number('1st2', '9th9');
select to_number('12345', '999V99'), to_number('1.5', '9V9'), to_number('42', '99V'), to_number('12-', '99-'), to_number('1x2', '9"a"9');
select to_number('0.01-', '9.99-'), to_number('.5', '9.9'), to_number('-.5', '9.9'), to_number('-.5', 'S.9'), to_number('5.', '9.9');
select to_number('', '9');
select to_number('abc', '999');
select to_number('XIV', 'RN');
select to_number('1e3', '9EEEE');
select to_number('12.4', '9.9');
select to_number('1', '');
select to_char(-5.01, 'FM9.999999MI'), to_char(5.01, '9.99MI'), to_char(-5, '9S'), to_char(5, 'S9'), to_char(-5, 'SG9'), to_char(5, 'PL9'), to_char(-5, '9PR'), to_char(5, '9PR');
select to_char(1234.5, 'L9G999D99'), to_char(1, '9th'), to_char(12, '99TH'), to_char(22, 'FM99th'), to_char(12.45, '99V9'), to_char(12, '99.'), to_char(485, 'RN'), to_char(485, 'FMrn');
select to_char(12, '99.-'), to_char(5, '9SP'), to_char(-0.1, '9.PR');
select to_char(1, 'th');
select to_char(1, 'S9S');
-- A float that has too few digits for a template does not shorten it for the next row.
select to_char(x::float4, '999999.9999'), to_char(x, '999999.9999') from (values (123456.5), (1.5), (12345.5), (2.25)) v(x);
