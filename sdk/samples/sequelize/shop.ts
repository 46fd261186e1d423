/** The shop on Sequelize and Umzug: shop.js STEP… */
import { transact } from 'phantomdb/sequelize';
import { Op, type Transaction } from 'sequelize';
import { SequelizeStorage, Umzug } from 'umzug';
import { migrations } from './migrations.js';
import { Album, Artist, Concert, Customer, MEDIA, Order, sequelize, Track } from './models.js';

const schema = sequelize.getQueryInterface();
const umzug = new Umzug({
  migrations,
  context: schema,
  storage: new SequelizeStorage({ sequelize }),
  logger: undefined,
});

const times = <T>(length: number, make: (n: number) => T) => Array.from({ length }, (_, n) => make(n));
const sum = (numbers: number[]) => numbers.reduce((total, each) => total + each, 0);
const titles = (tracks: Track[]) => tracks.map((track) => track.title).join(', ');

async function describe() {
  console.log(`artists have a country: ${'country' in (await schema.describeTable('artists')) ? 'yes' : 'no'}`);
}

async function addMusic(transaction: Transaction) {
  const artists = await Artist.bulkCreate(
    times(10, (n) => ({ name: `Artist ${n}` })),
    { transaction },
  );
  const albums = await Album.bulkCreate(
    times(100, (n) => ({ title: `Album ${n}`, artistId: artists[n % 10].id })),
    { transaction },
  );
  const tracks = times(5000, (n) => ({
    albumId: albums[Math.floor(n / 50)].id,
    title: `Track ${n}`,
    seconds: 120 + ((n * 7) % 240),
    medium: MEDIA[n % 3],
    tags: n % 10 ? ['rock'] : ['rock', 'live'],
    extras: { studio: { city: n % 4 ? 'Lima' : 'Oslo' } },
  }));
  await Track.bulkCreate(tracks, { transaction });
}

async function count() {
  const [artists, albums, tracks, orders] = await Promise.all([
    Artist.count(),
    Album.count(),
    Track.count(),
    Order.count(),
  ]);
  console.log(`${artists} artists, ${albums} albums, ${tracks} tracks, ${orders} orders`);
}

async function browse() {
  const include = [{ association: 'artist', where: { name: 'Artist 3' } }, 'tracks'];
  for (const { title, artist, tracks } of await Album.findAll({ include, order: ['id'], limit: 2 })) {
    console.log(`${title} by ${artist.name}: ${tracks.length} tracks, ${sum(tracks.map((t) => t.seconds))} seconds`);
  }

  const flac = await Track.count({ where: { medium: 'flac' } });
  const live = await Track.count({ where: { tags: { [Op.contains]: ['live'] } } });
  const oslo = await Track.count({ where: { 'extras.studio.city': 'Oslo' } });
  console.log(`${flac} in flac, ${live} live, ${oslo} made in Oslo`);

  const longest = await Track.findAll({ order: [['seconds', 'DESC'], 'id'], offset: 6, limit: 3 });
  console.log(`longest, page 3: ${titles(longest)}`);
  const last = await Track.findOne({ where: { title: 'Track 2499' }, rejectOnEmpty: true });
  const next = await Track.findAll({ where: { id: { [Op.gt]: last.id } }, order: ['id'], limit: 3 });
  console.log(`after ${last.title}: ${titles(next)}`);
}

async function buy(concertId: number, customerId: number, transaction: Transaction) {
  const concert = await Concert.findByPk(concertId, { transaction, lock: true, rejectOnEmpty: true });
  if (!concert.tickets) return false;
  await concert.update({ tickets: concert.tickets - 1 }, { transaction });
  await Order.create({ customerId, concertId }, { transaction });
  return true;
}

async function buyer(concertId: number, name: string) {
  const customer = await transact(sequelize, (transaction) => Customer.create({ name }, { transaction }));
  let tickets = 0;
  while (await transact(sequelize, (tx) => buy(concertId, customer.id, tx))) tickets++;
  return tickets;
}

async function sell() {
  const concert = await transact(sequelize, (transaction) => Concert.create({ tickets: 100 }, { transaction }));
  const sold = sum(await Promise.all(times(8, (n) => buyer(concert.id, `Buyer ${n}`))));
  await transact(sequelize, (transaction) => concert.reload({ transaction }), { readOnly: true });
  console.log(`8 buyers got ${sold} tickets, ${concert.tickets} are left`);
}

const steps: Record<string, () => Promise<void>> = {
  migrate: () => umzug.up().then(describe),
  rollback: () => umzug.down().then(describe),
  load: () => transact(sequelize, addMusic),
  count,
  browse,
  sell,
};
for (const name of process.argv.slice(2)) await steps[name]();
await sequelize.close();
