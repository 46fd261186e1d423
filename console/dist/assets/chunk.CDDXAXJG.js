function e(r,w){let n=new Map;for(let o of r){let u=n.get(w(o));u?u.push(o):n.set(w(o),[o])}return[...n.values()]}var s=(r,w)=>r.reduce((n,o)=>n+(w(o)??0),0);export{e as a,s as b};
