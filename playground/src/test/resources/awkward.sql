-- A database that is deliberately hard to upgrade, for UpgradeRoundTripIT. Its contents never change.
create extension vector;
create extension pg_cron;
create extension pg_trgm;
create extension hstore;
create extension postgres_fdw;
create schema awkward authorization app;
set search_path = awkward, public;

set password_encryption = md5;
create role legacy login password 'legacy';
create role "odd ""name" nologin;
alter role legacy set statement_timeout = '2s';

create type mood as enum ('sad', 'happy');
alter type mood add value 'calm' before 'happy';
create type pair as (x int, y text);
create type floats as range (subtype = float8);
create domain positive as int check (value > 0) default 1;
create collation plain (provider = libc, locale = 'C');
create sequence counter start 7 increment 3 cycle;
select nextval('counter');

create table kinds (
  id int generated always as identity primary key,
  mood mood, pair pair, span floats, spans int4multirange, size positive, tags text[], document jsonb,
  attributes hstore, place point, address inet, bits varbit, amount numeric, created timestamptz,
  body text compression pglz collate plain, dropped int,
  doubled int generated always as (id * 2) stored,
  exclude using gist (span with &&));
insert into kinds (mood, pair, span, spans, tags, document, attributes, place, address, bits, amount, created, body)
  select 'calm', (n, 'y')::pair, floats(n, n + 1), '{[1,3),[5,8)}', array['a', null], jsonb_build_object('n', n),
      hstore('k', n::text), point(n, n), '10.0.0.0/8', B'101', n / 7.0, '2020-02-29 12:00+00',
      (select string_agg(md5((n * m)::text), ' ') from generate_series(1, 200) m)
    from generate_series(1, 50) n;
alter table kinds drop column dropped, add column added int default 5;
alter table kinds add constraint unchecked check (amount < 0) not valid;
create index on kinds using gin (document);
create index on kinds using spgist (place);
create index on kinds using brin (created);
create index on kinds using hash (mood);
create index on kinds (lower(left(body, 10))) where id > 3;
create index trigrams on kinds using gin (body gin_trgm_ops);
create statistics related on mood, size from kinds;
comment on table kinds is E'two\nlines';

create table measurements (day date, sensor int references kinds, reading float8) partition by range (day);
create table measurements_2020 partition of measurements for values from ('2020-01-01') to ('2021-01-01')
  partition by hash (sensor);
create table measurements_even partition of measurements_2020 for values with (modulus 2, remainder 0) tablespace far;
create table measurements_odd partition of measurements_2020 for values with (modulus 2, remainder 1);
create table measurements_other partition of measurements default;
create index on measurements (day) tablespace far;
insert into measurements select date '2020-06-01' + n, n % 50 + 1, n from generate_series(1, 1000) n;

create table parent (n int);
create table "Child Table" (extra text) inherits (parent) with (fillfactor = 70);
insert into "Child Table" values (1, 'ü');
create table typed of pair;
create table no_columns ();

create table embeddings (id int primary key, embedding vector(3));
alter table embeddings alter column embedding set storage plain;
insert into embeddings select n, array[n, n % 7, n % 11] from generate_series(1, 200) n;
create index on embeddings using hnsw (embedding vector_l2_ops);

create view happy with (security_barrier) as select id from kinds where mood = 'happy' with check option;
create materialized view totals as select sensor, sum(reading) from measurements group by sensor;
create rule keep as on delete to parent do instead nothing;
alter table parent enable row level security;
create policy small on parent to legacy using (n < 10);
grant select (id) on kinds to legacy;
alter default privileges in schema awkward grant select on tables to "odd ""name";

create function touch() returns trigger language plpgsql as 'begin return new; end';
create trigger touch before update on kinds for each row execute function touch();
create function add(a int, b int) returns int immutable return a + b;
create procedure nothing() language sql as 'select 1';
create aggregate total(int) (sfunc = add, stype = int, initcond = 0);
create operator @+@ (function = add, leftarg = int, rightarg = int);
create function first(pair) returns int immutable language sql as 'select $1.x';
create cast (pair as int) with function first(pair);
create function observe() returns event_trigger language plpgsql as 'begin end';
create event trigger observe on ddl_command_end execute function observe();
create text search configuration words (copy = english);
create server elsewhere foreign data wrapper postgres_fdw options (dbname 'none');
create user mapping for legacy server elsewhere options (user 'legacy');
create foreign table remote (n int) server elsewhere;

select count(lo_from_bytea(0, convert_to(repeat(n::text, n), 'UTF8'))) from generate_series(1, 300) n;
select lo_from_bytea(424242, 'shared');
grant select on large object 424242 to legacy;
comment on large object 424242 is 'shared';

select cron.schedule('tick', '1 seconds', 'insert into public.outgoing (source) values (''cron'')');
-- On a standby, a sequence is up to 32 values ahead unless it was set explicitly. A rollback would show that in the dump.
select setval(format('%I.%I', schemaname, sequencename), last_value) from pg_sequences where last_value is not null;
alter database app set statement_timeout = '1min';
alter database app set idle_in_transaction_session_timeout = '1min';
