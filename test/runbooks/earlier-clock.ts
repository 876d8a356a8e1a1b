/** A prefix for a command that sets its clock back, so that the certificates it issues expire sooner. */
export function daysAgo(days: number): string {
  return `NODE_OPTIONS='--import=data:text/javascript,const{now}=Date;Date.now=()=>now()-${days}*864e5;'`;
}
