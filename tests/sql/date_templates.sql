-- to_timestamp and to_date with fields that overflow, contradict each other or belong to different calendars.
select to_timestamp('2024-05-06 10:00:01.250000', 'YYYY-MM-DD HH24:MI:SS.FF3');
select to_timestamp('2024-05-06 10:00:01.250000', 'YYYY-MM-DD HH24:MI:SS.MS');
select to_timestamp('2024-05-06 10:00:01.1234567', 'YYYY-MM-DD HH24:MI:SS.US');
select to_timestamp('2024-05-06 10:00:59.987654', 'YYYY-MM-DD HH24:MI:SS.FF' || n) from generate_series(1, 6) n order by n;
select to_timestamp('2024 01.020.001230', 'YYYY SS.MS.US'), to_timestamp('2024 01.5', 'YYYY SS.MS');
select to_timestamp('2024 01.-5', 'YYYY SS.FXMS');
select to_timestamp('2024-05-06 24:00', 'YYYY-MM-DD HH24:MI');
select to_timestamp('2024 3600 05', 'YYYY SSSS MI');
select to_timestamp('2024 10 +16', 'YYYY HH24 TZH');
select to_timestamp('2024 10 +01:60', 'YYYY HH24 TZH:TZM');
select to_timestamp('2024 10 -0130', 'YYYY HH24 TZHTZM'), to_timestamp('2024 10 30', 'YYYY HH24 TZM');
select to_date('2024 10 05', 'IYYY MM DD');
select to_date('2024 10', 'YYYY IW');
select to_date('2024 10 Friday', 'IYYY IW Day'), to_date('2024', 'IYYY'), to_date('2024 10 7', 'IYYY IW ID'), to_date('2024 100', 'IYYY IDDD');
select to_date('2024 100 03 05', 'YYYY DDD MM DD'), to_date('2024 100 03', 'YYYY DDD MM'), to_date('2024 03 2 20', 'YYYY MM W DD');
select to_date('2460000 05', 'J DD'), to_date('0000 000', 'YYYY DDD'), to_date('0044 BC', 'YYYY BC'), to_date('-0044 BC', 'YYYY BC');
select to_date('21 123', 'CC YYY'), to_date('3 00 BC', 'CC YY BC'), to_date('00 24', 'CC YY'), to_date('2,024th 05', 'Y,YYYth MM');
select to_date('2023 366', 'YYYY DDD');
select to_date('2024', 'Y,YYY');

-- An abbreviation means the offset that it had at the time.
select timestamp '2012-06-01 12:00' at time zone 'MSK', timestamp '2020-06-01 12:00' at time zone 'msk', timestamp '1900-06-01 12:00' at time zone 'MSK';
select timestamptz '2012-06-01 12:00 MSK', timestamptz '2010-06-01 12:00 MSK', timestamptz '2012-06-01 12:00+00' at time zone 'MSK';
select timestamptz '1980-06-01 12:00 SGT', timestamptz '2010-06-01 12:00 VET', timestamptz '2020-06-01 12:00 WAT', timetz '2012-06-01 12:00 MSK', timetz '12:00 MSK';
select make_timestamptz(2012, 6, 1, 12, 0, 0, 'MSK'), date_trunc('day', timestamptz '2012-06-01 20:30+00', 'MSK');
select timestamp '2014-10-26 01:30' at time zone 'MSK', timestamp '2011-03-27 02:30' at time zone 'MSK';
select interval '1 2' day to hour, interval '1 2 hours';

-- OVERLAPS takes an end on one side and a length on the other.
select (timestamp '2024-01-01', timestamp '2024-01-05') overlaps (timestamp '2024-01-04', interval '1 day'),
    (timestamp '2024-01-05', interval '1 day') overlaps (timestamp '2024-01-01', timestamp '2024-01-05'),
    (date '2024-01-01', date '2024-01-05') overlaps (date '2024-01-06', interval '-2 days'),
    (timestamptz '2024-01-01', null::interval) overlaps (timestamptz '2024-01-02', timestamptz '2024-01-03'),
    (date '2024-01-01', date '2024-01-05') overlaps (date '2024-01-04', date '2024-01-06');
select (time '10:00', time '11:00') overlaps (time '12:00', interval '1 hour'), (time '12:00', interval '1 hour') overlaps (time '10:00', time '11:00'),
    (time '10:00', time '12:30') overlaps (time '12:00', interval '1 hour');
-- A statement uses more templates than are cached, and some that are too long for the cache.
select g, to_char(date '2024-02-28' + g, form), to_date(to_char(date '2024-02-28' + g, form), form),
    to_char(g * interval '-1 day -61 minutes', 'DD HH24:MI FMMIth')
from (select g, 'YYYY' || repeat('-', g % 12 * 25) || 'MM DD' form from generate_series(1, 30) g) forms order by g;
