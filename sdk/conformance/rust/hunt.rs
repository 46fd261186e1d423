//! Programs with and without mistakes, under `phantomdb::testing`. See ../README.md.

use phantomdb::{Database, Error, Isolation, Kind, Result, Tx, testing};

const SUBTRACT: &str = "update accounts set money = money - 10";

async fn read(tx: &Tx, lock: &str) -> Result<i32> {
    Ok(tx.query_one(&format!("select money from accounts{lock}"), &[]).await?.get(0))
}

async fn write(tx: &Tx, money: i32) -> Result<()> {
    tx.execute("update accounts set money = $1", &[&(money - 10)]).await?;
    Ok(())
}

async fn attempt(db: &Database) -> Result<()> {
    let mut connection = db.pool().get().await?;
    let tx = connection.transaction().await?;
    tx.batch_execute(SUBTRACT).await?;
    Ok(tx.commit().await?)
}

async fn pay(db: Database, program: &str) -> Result<()> {
    let serializable = db.isolation(Isolation::Serializable);
    match program {
        "repeats blindly" => loop {
            match attempt(&db).await {
                Err(error) if matches!(error.kind(), Kind::Conflict | Kind::Unavailable) => {}
                result => return result,
            }
        },
        "asks first" => db.transact(async |tx| Ok(tx.batch_execute(SUBTRACT).await?)).await,
        "reads outside" => {
            let money = db.read_only().transact(async |tx| read(&tx, "").await).await?;
            serializable.transact(async |tx| write(&tx, money).await).await
        }
        _ => {
            let lock = if program == "locks" { " for update" } else { "" };
            let db = if program == "reads inside" { serializable } else { db };
            db.transact(async |tx| write(&tx, read(&tx, lock).await?).await).await
        }
    }
}

pub async fn hunt(program: &str, setup: &str, seeds: u64) -> Result<()> {
    testing::for_seeds(seeds, async |world| {
        world.batch_execute(setup).await?;
        if let Some(error) = world.run(2, async |db, _| pay(db, program).await).await?.into_iter().flatten().next() {
            return Err(error);
        }
        match world.query_one("select money from accounts", &[]).await?.get::<_, i32>(0) {
            80 => Ok(()),
            money => Err(Error::other(format!("{money} are left"))),
        }
    })
    .await
}
