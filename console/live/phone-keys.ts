import type { PhoneSigningKey } from './phone-packs.ts';

/** Stores this browser's device credentials in IndexedDB, so that it can resume as the same device after a reload. */

export interface PhoneCredentials {
  readonly device: string;
  readonly apiKey: string;
  readonly signer: PhoneSigningKey;
}

const STORE = 'phones';

export async function findPhoneCredentials(device: string): Promise<PhoneCredentials | undefined> {
  return (await withStore('readonly', (store) => store.get(device))) as PhoneCredentials | undefined;
}

export async function savePhoneCredentials(phone: PhoneCredentials): Promise<void> {
  await withStore('readwrite', (store) => store.put(phone));
}

async function withStore(mode: IDBTransactionMode, operation: (store: IDBObjectStore) => IDBRequest): Promise<unknown> {
  const opening = indexedDB.open('telltale', 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore(STORE, { keyPath: 'device' });
  const database = (await toPromise(opening)) as IDBDatabase;
  try {
    return await toPromise(operation(database.transaction(STORE, mode).objectStore(STORE)));
  } finally {
    database.close();
  }
}

async function toPromise(request: IDBRequest): Promise<unknown> {
  return await new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error('IndexedDB is unavailable'));
  });
}
